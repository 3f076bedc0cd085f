import type { Daemon } from "../daemon/index.ts";

/** The subset of `Daemon` that the dashboard uses. */
export type DashboardDaemon = Pick<
  Daemon,
  "cluster" | "running" | "faults" | "start" | "stop" | "enter"
>;
