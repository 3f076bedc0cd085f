/** The dashboard's server. Start with `dashboard-server.ts`. `core.ts` is the part that also runs in a browser. */

export { requestEvent } from "./audit.ts";
export { ownCommand } from "./cli-wrapper.ts";
export type { AnyCluster, Collector, Sources } from "./collector.ts";
export { type MemberAccess, members } from "./collectors/etcd-members.ts";
export { apiCollectors } from "./collectors/index.ts";
export { usage } from "./collectors/usage.ts";
export type { PageContent } from "./dashboard-server.ts";
export { type LivePageOptions, type LivePagePorts, PageFrame } from "./dashboard-server.ts";
export { type Answer, NotHere } from "./http/handler.ts";
export { followLabs } from "./labs.ts";
export { linesUntil } from "./log-lines.ts";
export { assetsOf, sharedAnswers } from "./routes.ts";
export { Tail } from "./tail.ts";
export { openTerminal } from "./terminal.ts";
