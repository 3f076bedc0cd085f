import type { Daemon } from "../daemon/index.ts";

/** The cluster that a page shows and changes. */
export type Site = Pick<Daemon, "cluster" | "running" | "faults" | "start" | "stop" | "enter">;
