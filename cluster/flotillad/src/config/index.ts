/** Turns a `flotilla up` request into a cluster spec, and stores it. Start with `up-request.ts`. */

export { exceptFor, keptProxies, type RegistryAccess } from "./registry-access.ts";
export { type ClusterState, type Forward, readState, type ServicePort, writeState } from "./state-file.ts";
export { askedOf, checkFlags, firstSpec } from "./up-request.ts";
export { upstreamEtcd } from "./upstream-etcd.ts";
