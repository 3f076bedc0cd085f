import type { Language } from "@flotilla/labs";

export interface LabRunnerConfig {
  /** The subcommand of `flotilla lab`, and its arguments. */
  command: string;
  args: string[];
  language: Language;
  /** The learner's name, which seeds each lab's values. Empty: reuse the previous name. */
  student: string;
  /** The directory that contains the labs. */
  labs: string;
  /** The directory of Flotilla's bundles. */
  dist: string;
  /** The parent of all state directories. Journals are stored here so that they outlive clusters. */
  home: string;
  /** This cluster's state directory. */
  stateDir: string;
  /** The cluster's name. */
  cluster: string;
  /** Kubeconfigs that may contain the cluster's context, each in KUBECONFIG format. */
  kubeconfigs: string[];
  /** The flotilla command as the learner types it, such as `./flotilla`. */
  program: string;
  /** The argv that runs the flotilla CLI from any directory. */
  flotilla: string[];
  json: boolean;
  /** `check`: keep watching until the lab is complete. `results`: the output file. */
  watch: boolean;
  file: string;
  /** `test`: how long a step may take after its solution. */
  limit_ms: number;
  /** Whether stdin and stdout are a TTY. */
  terminal: boolean;
  /** Environment of scripts. */
  env: Record<string, string>;
}
