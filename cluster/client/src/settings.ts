import { basename, join, resolve } from "node:path";
import { shellQuote, unlessErrorCode } from "@flotilla/base";
import { realPath } from "@flotilla/process/real-path.ts";
import { UsageError } from "./errors.ts";
import { clustersIn, DEFAULT_NAME, defaultCluster } from "./select-cluster.ts";

/** Settings from the process's environment. */
export interface HostEnvironment {
  home: string;
  /** Value of FLOTILLA_HOME. */
  flotillaHome?: string;
  /** Value of KUBECONFIG, which may contain several paths separated by ":". */
  kubeconfig?: string;
  /** Value of DOCKER_HOST. */
  dockerHost?: string;
  /** Value of DOCKER_CONTEXT. */
  dockerContext?: string;
  /** Value of DOCKER_CONFIG, the directory of Docker's config.json. */
  dockerConfig?: string;
  /** The proxy variables. Empty values are passed too, so that flotillad clears earlier ones. */
  proxies: Record<"HTTPS_PROXY" | "HTTP_PROXY" | "NO_PROXY", string>;
  path: string;
  /** Variables that set flags of flotillad, such as FLOTILLAD_BIND_ADDRESS. */
  daemonFlags?: Record<string, string>;
  /** All environment variables, which the scripts of labs and experiments inherit. */
  variables: Record<string, string>;
  /** The directory with the bundles. */
  dist: string;
  /** Whether the user has forbidden the installation of missing system packages. */
  noInstall?: boolean;
  /** Whether stdin and stdout are a terminal, so that a command can prompt the user. */
  isInteractive?: boolean;
  /** Whether stderr is a terminal. */
  isTerminal: boolean;
  /** Asks the user a question that is answered with yes or no. Undefined without a terminal. */
  confirm?: (question: string) => Promise<boolean>;
  /** The locale of messages, such as "es_ES.UTF-8". */
  locale?: string;
  /** The command that the user typed, such as `./flotilla` or `npx flotilla`. */
  command: string;
  /** If the cluster is in a container: the command outside of it that removes both. */
  removal?: string;
  /** The path on the host of the directory that Docker Compose mounts at /workspace. */
  hostWorkspace?: string;
}

export interface Settings {
  name: string;
  /**
   * The cluster's state directory. Symbolic links are resolved, as in paths that the kernel
   * reports.
   */
  stateDir: string;
  /**
   * The flags that printed commands need in order to select this cluster, each with its value, such
   * as "--name test".
   */
  selectionFlags: string[];
  controlSocket: string;
  daemonLog: string;
  kubeconfigFiles: string[];
  output: "text" | "json";
}

/**
 * A Unix socket's path has at most 107 bytes (sun_path in unix(7)). LONGEST_SOCKET is the longest
 * one in a state directory.
 */
const MAX_SOCKET_PATH = 107;
const LONGEST_SOCKET = "nodes/worker999/run/cri.sock";

export interface CommonOptions {
  name?: string;
  stateDir?: string;
  kubeconfig?: string;
  output?: string;
}

export function readSettings(options: CommonOptions, hostEnv: HostEnvironment): Settings {
  const defaultDir = join(hostEnv.home, ".flotilla");
  const dir = resolve(options.stateDir ?? hostEnv.flotillaHome ?? defaultDir);
  const kubeconfigs = kubeconfigFiles(options.kubeconfig ?? hostEnv.kubeconfig, hostEnv.home);
  const name = options.name ?? defaultCluster(dir, kubeconfigs);
  if (!/^[a-z0-9]([-a-z0-9]{0,30}[a-z0-9])?$/.test(name)) {
    throw new UsageError(
      `--name "${name}": use up to 32 lower-case letters, digits and "-", beginning and ending with a letter or digit`,
    );
  }
  if (options.output !== undefined && options.output !== "text" && options.output !== "json") {
    throw new UsageError(`-o "${options.output}": use text or json`);
  }

  const stateDir = realPath(join(dir, name));
  if (basename(stateDir) !== name) {
    throw new UsageError(
      `${join(dir, name)} is a symbolic link to ${stateDir}, but a cluster's directory must have the cluster's name`,
    );
  }

  const isOnlyDefault = name === DEFAULT_NAME && clustersIn(dir).every((each) => each === name);
  // FLOTILLA_HOME may have been set for this command only. A printed command must then not select
  // one of the user's other clusters.
  const others = dir === defaultDir ? [] : listReadableClusters(defaultDir);
  const isAmbiguous = isOnlyDefault ? others.length > 0 : others.includes(name);
  const needsStateDir = options.stateDir !== undefined || isAmbiguous;
  return {
    name,
    stateDir,
    selectionFlags: [
      ...(isOnlyDefault ? [] : [`--name ${name}`]),
      ...(needsStateDir ? [`--state-dir ${shellQuote(dir)}`] : []),
    ],
    controlSocket: join(stateDir, "run/control.sock"),
    daemonLog: join(stateDir, "logs/flotillad.log"),
    kubeconfigFiles: kubeconfigs,
    output: options.output === "json" ? "json" : "text",
  };
}

function listReadableClusters(dir: string): string[] {
  return unlessErrorCode(["EACCES", "ENOTDIR"], () => clustersIn(dir)) ?? [];
}

/**
 * Matches the characters that a state directory's path can't have. PATH, KUBECONFIG and Docker's
 * binds can't escape ":", and containerd doesn't escape ",", ":" or "\" in its overlay mount
 * options.
 */
const UNSUPPORTED_CHARACTER = /[\p{Cc},:\\]/u;

/**
 * Checks that a cluster can run in this directory. Deleting one works with any path.
 * @throws UsageError
 */
export function checkStatePath({ stateDir }: Settings): void {
  const advice = "with --state-dir or FLOTILLA_HOME";
  if (Buffer.byteLength(join(stateDir, LONGEST_SOCKET)) > MAX_SOCKET_PATH) {
    throw new UsageError(
      `${stateDir} is too long a path for unix sockets; choose a shorter directory ${advice}`,
    );
  }
  const character = UNSUPPORTED_CHARACTER.exec(stateDir)?.[0];
  if (character !== undefined) {
    throw new UsageError(
      `a cluster can't run in ${stateDir}, because the path contains ${JSON.stringify(character)}; choose another directory ${advice}`,
    );
  }
}

/** Returns the files that kubectl reads, given a value of KUBECONFIG. */
export function kubeconfigFiles(list: string | undefined, home: string): string[] {
  const files = (list ?? "").split(":").filter((path) => path !== "");
  return files.length > 0 ? files : [join(home, ".kube/config")];
}
