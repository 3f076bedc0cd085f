import type { Container } from "@flotilla/api";
import { type Clock, formatDuration } from "@flotilla/base";
import type { KeyedBackoff } from "../actions/backoff.ts";
import { containerHash } from "../cri/labels.ts";
import { latest, type ObservedPod } from "../cri/observed.ts";
import { StartError } from "../errors.ts";
import type { EmitEvent } from "../images/manager.ts";
import { describePod, type Pod } from "../pods/pod.ts";

/** A container with another image or other resources gets a new key. So it doesn't wait, since the change may be what it needs to run. */
export function backoffKey(pod: Pod, container: Container): string {
  const { requests = {}, limits = {} } = container.resources ?? {};
  const resourceKeys = [requests, limits].map((list) => Object.entries(list).sort().join());
  return [pod.metadata.uid, container.name, containerHash(container), ...resourceKeys].join("_");
}

/**
 * Returns when a container last exited, or undefined if it is running or has never run.
 * @param restartedAll_ms counts as the exit if the container was removed by RestartAllContainers
 */
export function exitedAt_ms(observed: ObservedPod, container: Container, restartedAll_ms: number | undefined): number | undefined {
  const last = latest(observed, container.name);
  if (!last) return restartedAll_ms;
  return last.state === "exited" ? last.finishedAt_ms : undefined;
}

/**
 * Returns the time from which a container's backoff is counted: its last exit. A kill in the current sync doesn't count, so the previous
 * run's exit is used then. Such a container only waits if it ran for less than its delay.
 * @param observed the pod before this sync stopped any container
 */
export function backoffSince_ms(observed: ObservedPod, container: Container, restartedAll_ms: number | undefined): number | undefined {
  if (latest(observed, container.name)?.state !== "running") return exitedAt_ms(observed, container, restartedAll_ms);
  return observed.containers.find(({ name, state }) => name === container.name && state === "exited")?.finishedAt_ms;
}

/**
 * Checks whether a container may be restarted now. The first restart is immediate, and the later ones wait 10 s, 20 s and so on
 * up to 5 minutes. @throws StartError (CrashLoopBackOff) if it has to wait
 */
export function checkBackoff(
  deps: { clock: Clock; restarts: Pick<KeyedBackoff, "delay_ms" | "next" | "remaining_ms"> },
  pod: Pod,
  container: Container,
  exited_ms: number | undefined,
  emit: EmitEvent,
): void {
  if (exited_ms === undefined) return;
  const key = backoffKey(pod, container);
  const finished_ms = exited_ms || deps.clock.now();
  if (deps.restarts.remaining_ms(key, finished_ms, deps.clock.now()) > 0) {
    emit("Warning", "BackOff", `Back-off restarting failed container ${container.name} in pod ${describePod(pod)}`);
    const delay = formatDuration(Math.round(deps.restarts.delay_ms(key) / 1000) * 1000);
    throw new StartError("CrashLoopBackOff", `back-off ${delay} restarting failed container=${container.name} pod=${describePod(pod)}`);
  }
  deps.restarts.next(key, finished_ms);
}
