export * from "./app.ts";
export { plainProfile } from "./configuration/read.ts";
export type { ClusterEvent, Cycle, Instance, Plugin, Rejection } from "./plugin.ts";
export { DEFAULT_PLUGINS } from "./plugins/index.ts";
