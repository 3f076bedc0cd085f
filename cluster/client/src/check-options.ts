// What `flotilla check` and its runner (chaos/check/src) tell each other. The runner gets
// `CheckOptions` as its argument, and reads its input. It then sends a `ClusterRequest` over Node's
// IPC channel, and the CLI replies with a `CheckCluster`.

export interface ClusterFiles {
  controlSocket: string;
  kubeconfig: string;
}

export interface ClusterRequest {
  /** The images that the application names. */
  images: string[];
}

/** The temporary cluster in which the check runs. */
export interface CheckCluster extends ClusterFiles {
  /** The directory in which running experiments are listed. */
  running: string;
}

export interface CheckOptions {
  /** The manifests. Without them, `namespace` is read from `source`. */
  path: string | undefined;
  namespace: string | undefined;
  /** The user's cluster, if there is one. It is only read. */
  source: ClusterFiles | undefined;
  helmArgs: string[];
  configFile: string | undefined;
  requests: string[];
  scenarios: string[];
  maxLanes: number;
  provesFixes: boolean;
  timeoutMs: number;
  /** The directory in which that of the report is created. */
  reports: string;
  isJson: boolean;
}
