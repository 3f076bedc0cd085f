import type { Language } from "@flotilla/labs";

export interface TutorConfig {
  /** The subcommand of `flotilla lab`, and its arguments. */
  command: string;
  args: string[];
  language: Language;
  /** The learner's name, which decides the values of each lab. "": the same as the last time. */
  student: string;
  /** The folder that contains the labs. */
  labs: string;
  /** The folder of Flotilla's programs. */
  dist: string;
  /** The folder of all clusters. Journals are kept here, so that they outlive the clusters. */
  home: string;
  /** The folder of this cluster. */
  stateDir: string;
  /** The cluster's name. */
  cluster: string;
  /** Where the learner's kubectl may find the cluster, each as in KUBECONFIG. */
  kubeconfigs: string[];
  /** The command line of flotilla as the learner types it, such as `./flotilla`. */
  program: string;
  /** Words that start flotilla's command line from any folder. */
  flotilla: string[];
  json: boolean;
  /** `check`: go on until the lab is done. `results`: where to write the file. */
  watch: boolean;
  file: string;
  /** `test`: how long a step may take after its solution. */
  limit_ms: number;
  /** Whether somebody sits at a terminal and can type answers. */
  terminal: boolean;
  /** Environment of scripts. */
  env: Record<string, string>;
}
