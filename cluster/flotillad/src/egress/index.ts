/**
 * Egress from the cluster to the host, its nameservers, registries and the Internet. Start with
 * `uplink.ts`.
 */
export { HostLink } from "./host-link.ts";
export { clusterRanges, overlapsAny, routedRanges } from "./host-routes.ts";
export { HostServices } from "./host-services.ts";
export { Isolator } from "./isolation/isolator.ts";
export { tryOpenUplink, type Uplink } from "./uplink.ts";
export { probeDevice, UserModeNetwork } from "./user-mode.ts";
