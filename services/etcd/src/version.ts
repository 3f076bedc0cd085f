/**
 * The etcd version whose API and behavior this server implements. Clients use it to decide which
 * features they may use.
 */
export const SERVER_VERSION = "3.5.21";
export const CLUSTER_VERSION = "3.5.0";
