// What `flotilla chaos explore` and its runner (chaos/check/src/explore) send to each other. The
// runner reads the experiment and asks for a clone, which the CLI creates and later deletes.

export interface CloneRequest {
  /** The name of the snapshot to clone, or "" for the cluster as it is now. */
  snapshot: string;
  /** The proxy mode that the experiment needs, if any. */
  proxyMode: string | undefined;
  /** The images of the experiment's own pods. */
  images: string[];
}

export interface Clone {
  controlSocket: string;
  kubeconfig: string;
  /** The directory in which running experiments are listed. */
  running: string;
  /** The value of FLOTILLA_HOME with which commands find the clone, and none of the user's clusters. */
  home: string;
}
