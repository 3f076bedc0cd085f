import type { Simulator } from "@flotilla/etcd/virtual";
import { ALL_IMAGES, type ContainerBackend } from "@flotilla/kubelet/simulated";
import { Code, RpcError } from "@flotilla/rpc";

/** How long the containers of a Job work. */
const WORK_MS = [500, 8000] as const;
const JOB_LABEL = "batch.kubernetes.io/job-name";

/**
 * Creates a backend whose containers have no processes, as on kubemark's hollow nodes, for tests
 * that only need their states. Every image is present. Containers run until they are stopped, and
 * exit at a random time within the grace period. The containers of Jobs exit by themselves.
 * @param failing the fraction of Job containers that fail
 */
export const hollowContainers = (simulator: Simulator, failing = 0.15): ContainerBackend => ({
  images: ALL_IMAGES,
  run({ sandbox }, exited) {
    if (JOB_LABEL in sandbox.labels) {
      const exitCode = simulator.chance(failing) ? 1 : 0;
      simulator.after(simulator.between(...WORK_MS), () =>
        exited({ exitCode, reason: exitCode === 0 ? "Completed" : "Error" }),
      );
    }
    return {
      terminate: (graceMs) =>
        void simulator.after(simulator.between(0, graceMs), () =>
          exited({ exitCode: 143, reason: "Error" }),
        ),
      kill() {},
      limitMemory() {},
      exec: () =>
        Promise.reject(new RpcError(Code.UNIMPLEMENTED, "hollow containers run no processes")),
      usage: () => ({ cores: 0, memoryBytes: 0 }),
    };
  },
});
