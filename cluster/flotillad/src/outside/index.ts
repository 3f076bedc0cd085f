/** What the cluster reaches outside of itself: the host, its name servers, registries and the Internet. Start with `way-out.ts`. */
export { FORWARDING, needsForwarding } from "./forwarding.ts";
export { HostLink } from "./host-link.ts";
export { HOST_NAME } from "./host-name.ts";
export { clusterRanges, routedRanges } from "./host-routes.ts";
export { HostServices } from "./host-services.ts";
export { UserModeNetwork } from "./user-mode.ts";
export { openAnyway, type WayOut } from "./way-out.ts";
