import type { Container } from "@flotilla/api";
import { type Clock, formatDuration } from "@flotilla/base";
import type { KeyedBackoff } from "../actions/backoff.ts";
import { containerHash } from "../cri/labels.ts";
import { latest, type ObservedPod } from "../cri/observed.ts";
import { StartError } from "../errors.ts";
import type { EmitEvent } from "../images/manager.ts";
import { describePod, type Pod } from "../pods/pod.ts";

/**
 * Returns the key of a container's restart backoff. A container with another image or other
 * resources gets a new key. So it doesn't wait, since the change may be what it needs to run.
 */
export function backoffKey(pod: Pod, container: Container): string {
  const { requests = {}, limits = {} } = container.resources ?? {};
  const resourceKeys = [requests, limits].map((list) => Object.entries(list).sort().join());
  return [pod.metadata.uid, container.name, containerHash(container), ...resourceKeys].join("_");
}

/**
 * Returns when a container last exited, or undefined if it is running or has never run.
 * @param restartedAllMs counts as the exit if the container was removed by RestartAllContainers
 */
export function exitedAtMs(
  observed: ObservedPod,
  container: Container,
  restartedAllMs: number | undefined,
): number | undefined {
  const last = latest(observed, container.name);
  if (!last) return restartedAllMs;
  return last.state === "exited" ? last.finishedAtMs : undefined;
}

/**
 * Returns the time from which a container's backoff is counted: its last exit. A kill in the
 * current sync doesn't count, so the previous run's exit is used then. Such a container only waits
 * if it ran for less than its delay.
 * @param observed the pod before this sync stopped any container
 */
export function backoffSinceMs(
  observed: ObservedPod,
  container: Container,
  restartedAllMs: number | undefined,
): number | undefined {
  if (latest(observed, container.name)?.state !== "running") {
    return exitedAtMs(observed, container, restartedAllMs);
  }
  return observed.containers.find(
    ({ name, state }) => name === container.name && state === "exited",
  )?.finishedAtMs;
}

/**
 * Checks whether a container may be restarted now. The first restart is immediate, and the later
 * ones wait 10 s, 20 s and so on up to 5 minutes.
 * @throws StartError (CrashLoopBackOff) if it has to wait
 */
export function checkBackoff(
  deps: { clock: Clock; restarts: Pick<KeyedBackoff, "delayMs" | "next" | "remainingMs"> },
  pod: Pod,
  container: Container,
  exitedMs: number | undefined,
  emit: EmitEvent,
): void {
  if (exitedMs === undefined) return;
  const key = backoffKey(pod, container);
  const finishedMs = exitedMs || deps.clock.now();
  if (deps.restarts.remainingMs(key, finishedMs, deps.clock.now()) > 0) {
    emit(
      "Warning",
      "BackOff",
      `Back-off restarting failed container ${container.name} in pod ${describePod(pod)}`,
    );
    const delay = formatDuration(Math.round(deps.restarts.delayMs(key) / 1000) * 1000);
    throw new StartError(
      "CrashLoopBackOff",
      `back-off ${delay} restarting failed container=${container.name} pod=${describePod(pod)}`,
    );
  }
  deps.restarts.next(key, finishedMs);
}
