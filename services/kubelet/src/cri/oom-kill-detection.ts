import { type Clock, sleep } from "@flotilla/base";
import * as cri from "@flotilla/rpc/cri";
import { ms } from "./observed.ts";
import type { Runtime } from "./runtime.ts";

/** The exit code of a killed container: 128 plus the number of SIGKILL. */
const KILLED = 137;
/** How long after a container's exit the runtime may not know the reason yet. */
const RECENT_MS = 1_000;
const OOM_EVENT_DELAY_MS = 300;
/**
 * How many containers stopped by the kubelet are remembered. Their exit only matters for one
 * second.
 */
const MAX_STOPPED = 1_000;

/**
 * Waits for a late OOM event. containerd receives a container's exit event and OOM event in any
 * order. The kubelet reads the status only once, so it would report "Error" instead of "OOMKilled".
 */
export function withOomKillDetection(runtime: Runtime, clock: Clock): Runtime {
  const stopped = new Set<string>();

  const mayBeOomKilled = ({
    id,
    state,
    exitCode,
    reason,
    finishedAt,
  }: cri.ContainerStatus): boolean =>
    state === cri.ContainerState.CONTAINER_EXITED &&
    exitCode === KILLED &&
    reason !== "OOMKilled" &&
    !stopped.has(id) &&
    clock.now() - ms(finishedAt) < RECENT_MS;

  return {
    ...runtime,
    stopContainer(id, timeoutSeconds) {
      if (stopped.size === MAX_STOPPED) stopped.delete(stopped.values().next().value!);
      stopped.add(id);
      return runtime.stopContainer(id, timeoutSeconds);
    },
    removeContainer(id) {
      stopped.delete(id);
      return runtime.removeContainer(id);
    },
    async containerStatus(id) {
      const status = await runtime.containerStatus(id);
      if (!mayBeOomKilled(status)) return status;
      await sleep(clock, OOM_EVENT_DELAY_MS);
      return runtime.containerStatus(id);
    },
  };
}
