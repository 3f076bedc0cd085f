/**
 * The kubelet sets this variable to "true" in the static pods that it starts during `flotilla up`
 * or `start`. All components begin at once then, and upstream's backoff would only prolong the
 * wait.
 */
export const CLUSTER_STARTING_ENV = "FLOTILLA_CLUSTER_STARTING";
