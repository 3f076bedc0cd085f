import { inWorker } from "@flotilla/testing/worker.ts";
import type * as simulation from "./simulate.ts";

/**
 * Runs the simulation in a worker thread, where `node:test` doesn't slow it down. The option
 * `print` is not supported.
 */
export const simulateEtcd = inWorker<typeof simulation.simulateEtcd>(
  import.meta.resolve("./simulate.ts"),
  "simulateEtcd",
);
