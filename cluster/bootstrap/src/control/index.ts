/** What the control plane's hosts answer to the commands of `flotilla`. Start with `server.ts`. */
export type { DeskPage, HostActor } from "./actor.ts";
export { type Hosts, seenByHost } from "./hosts.ts";
export { stopHere } from "./processes.ts";
export { serveDesk } from "./server.ts";
export { machinesOf } from "./status.ts";
