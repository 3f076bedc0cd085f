// What `flotilla check` passes to its runner (chaos/runner/src/check), as JSON.

export interface ClusterFiles {
  controlSocket: string;
  kubeconfig: string;
}

export interface CheckCluster extends ClusterFiles {
  /** The directory in which running experiments are listed. */
  running: string;
  /** Whether the CLI deletes the cluster afterward. */
  isTemporary: boolean;
}

export interface CheckOptions {
  /** The manifests. Without them, `namespace` is read from `source`. */
  path: string | undefined;
  namespace: string | undefined;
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
  /** Where to run. Without it, the runner only validates its input. */
  cluster?: CheckCluster;
}
