import { dirname, join } from "node:path";
import { contextFiles, getAdminKubeconfig } from "@flotilla/cluster-client/context-files.ts";
import { resolveLanguage } from "@flotilla/cluster-client/language.ts";
import {
  type CommonOptions,
  type HostEnvironment,
  readSettings,
} from "@flotilla/cluster-client/settings.ts";
import type { Language } from "@flotilla/exercises/labs";

/** The options that all subcommands of `flotilla lab` and `flotilla drill` have. */
export interface LearnerOptions extends CommonOptions {
  student?: string;
  language?: string;
}

/** What the lab runner and the drill runner need to know about the cluster and the learner. */
export interface HostConfig {
  language: Language;
  /**
   * The learner's name, which seeds each lab's values. If it is empty, the previous name is reused.
   */
  student: string;
  /** The directory that contains the labs. */
  labs: string;
  /** The directory of Flotilla's bundles. */
  dist: string;
  /**
   * The parent of all state directories. Journals are stored here so that they outlive clusters.
   */
  home: string;
  /** This cluster's state directory. */
  stateDir: string;
  /** The cluster's name. */
  cluster: string;
  /** Kubeconfigs that may contain the cluster's context, each in KUBECONFIG format. */
  kubeconfigs: string[];
  /** The flotilla command as the learner types it, such as `./flotilla`. */
  program: string;
  /** `program` with the flags that select this cluster, such as `./flotilla --name test`. */
  clusterProgram: string;
  /** The argv with which a lab's shell scripts run the flotilla CLI from any directory. */
  flotilla: string[];
  json: boolean;
  /** Whether stdin and stdout are a TTY. */
  terminal: boolean;
  /** Environment of scripts. */
  env: Record<string, string>;
}

export interface LabRunnerConfig extends HostConfig {
  /** The arguments of a subcommand of `flotilla lab`. */
  args: string[];
  /** Whether `status` keeps watching until the lab is complete. */
  watch: boolean;
  file: string;
  /** How long `test` lets a step take after its solution. */
  limitMs: number;
  /** Whether `test` saves what it observes as upstream's behavior. */
  record: boolean;
}

/**
 * Builds the runner's configuration from the host's environment and the options.
 * @throws UsageError if an option is invalid
 */
export function buildHostConfig(hostEnv: HostEnvironment, options: LearnerOptions): HostConfig {
  const { dist, command } = hostEnv;
  const settings = readSettings(options, hostEnv);
  // The dashboard's terminals use the last file.
  const kubeconfigs = [
    settings.kubeconfigFiles.join(":"),
    ...contextFiles(settings),
    getAdminKubeconfig(settings),
  ];

  return {
    language: resolveLanguage(options.language, hostEnv.locale),
    student: options.student ?? "",
    labs: join(dist, "../learn/labs"),
    dist,
    home: dirname(settings.stateDir),
    stateDir: settings.stateDir,
    cluster: settings.name,
    kubeconfigs: [...new Set(kubeconfigs)],
    program: command,
    clusterProgram: [command, ...settings.selectionFlags].join(" "),
    flotilla: [process.execPath, join(dist, "cli.mjs")],
    json: settings.output === "json",
    terminal: hostEnv.isInteractive === true,
    env: hostEnv.variables,
  };
}
