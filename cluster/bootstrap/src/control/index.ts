/** The control API that control plane hosts serve to the `flotilla` CLI. Start with `server.ts`. */
export type { DashboardHandle, HostActor } from "./actor.ts";
export type { Hosts } from "./hosts.ts";
export { startControlServer } from "./server.ts";
export { buildNodeStatuses } from "./status.ts";
