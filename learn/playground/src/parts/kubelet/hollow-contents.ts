import type { Simulator } from "@flotilla/etcd/virtual/simulator.ts";
import type { Contents } from "../../containers/contents.ts";

/** How long the containers of a Job work. */
const WORK_MS = [500, 8000] as const;

/**
 * Containers without programs, for tests that only need their states. They run until they are stopped, and need a random part of the grace
 * period to end. Those of Jobs work for a while.
 * @param failing the share of the containers of Jobs that fail
 */
export const hollowContents = (simulator: Simulator, failing = 0.15): Contents => ({
  run({ pod }, ended) {
    if (pod.spec.restartPolicy !== "Always") {
      const exitCode = simulator.chance(failing) ? 1 : 0;
      simulator.after(simulator.between(...WORK_MS), () => ended({ exitCode, reason: exitCode === 0 ? "Completed" : "Error" }));
    }
    return {
      stop: (grace_ms) => void simulator.after(simulator.between(0, grace_ms), () => ended({ exitCode: 143, reason: "Error" })),
      kill() {},
    };
  },
});
