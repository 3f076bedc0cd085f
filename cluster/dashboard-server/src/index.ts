/**
 * The dashboard's server. Start with `dashboard-server.ts`. `core.ts` is the subset that also runs
 * in a browser.
 */

export { requestEvent } from "./audit.ts";
export { takeCensus } from "./census.ts";
export { cliWrapper } from "./cli-wrapper.ts";
export type { AnyCluster, Collector, Sources } from "./collector.ts";
export { type MemberAccess, members } from "./collectors/etcd-members.ts";
export { apiCollectors } from "./collectors/index.ts";
export { usage } from "./collectors/usage.ts";
export {
  type DashboardBackend,
  type DashboardDeps,
  type DashboardOptions,
  DashboardServer,
} from "./dashboard-server.ts";
export { follow } from "./follow.ts";
export { NotFoundError, type RouteHandler } from "./http/handler.ts";
export type { LogRequest } from "./log-lines.ts";
export { Tail } from "./tail.ts";
