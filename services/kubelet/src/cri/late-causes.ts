import { type Clock, sleep } from "@flotilla/base";
import * as cri from "@flotilla/rpc/cri";
import { ms } from "./observed.ts";
import type { Runtime } from "./runtime.ts";

/** 128 plus the number of SIGKILL. */
const KILLED = 137;
/** For this time after a container's end, the runtime may not know its cause yet. */
const RECENT_MS = 1_000;
const OOM_EVENT_DELAY_MS = 300;
/** How many containers are remembered that the kubelet has stopped. Their end is only looked at within a second. */
const STOPPED_MAX = 1_000;

/**
 * Waits for the cause of a container's end. Containerd learns from two events that a container has ended and that it had no memory
 * left, and these come in any order. The kubelet asks only once, so it would report "Error" instead of "OOMKilled".
 */
export function withOomKillDetection(runtime: Runtime, clock: Clock): Runtime {
  const stopped = new Set<string>();
  const mayBeOomKilled = ({ id, state, exitCode, reason, finishedAt }: cri.ContainerStatus): boolean =>
    state === cri.ContainerState.CONTAINER_EXITED &&
    exitCode === KILLED &&
    reason !== "OOMKilled" &&
    !stopped.has(id) &&
    clock.now() - ms(finishedAt) < RECENT_MS;
  return {
    ...runtime,
    stopContainer(id, timeout_s) {
      if (stopped.size === STOPPED_MAX) stopped.delete(stopped.values().next().value!);
      stopped.add(id);
      return runtime.stopContainer(id, timeout_s);
    },
    async containerStatus(id) {
      const status = await runtime.containerStatus(id);
      if (!mayBeOomKilled(status)) return status;
      await sleep(clock, OOM_EVENT_DELAY_MS);
      return runtime.containerStatus(id);
    },
  };
}
