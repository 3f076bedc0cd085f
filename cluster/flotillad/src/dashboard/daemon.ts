import type { Daemon } from "../daemon/index.ts";

/** The cluster that a page shows and changes. */
export type DashboardDaemon = Pick<Daemon, "cluster" | "running" | "faults" | "start" | "stop" | "enter">;
