import type { ObservedContainer } from "../cri/observed.ts";
import type { Pod } from "../pods/pod.ts";
import { removeContainer } from "./container-gc.ts";
import type { WorkerDeps } from "./deps.ts";
import { killContainer } from "./kill.ts";
import { type PodSyncState, publish } from "./publish.ts";

const MESSAGE = "The container is removed because RestartAllContainers in place";

/**
 * Kills containers immediately, without their preStop hooks, and removes them in order (KEP-5532).
 * The sandbox keeps its IP and volumes, so the next sync begins with the first init container.
 */
export async function restartAllContainers(
  deps: WorkerDeps,
  pod: Pod,
  containers: readonly ObservedContainer[],
  state: PodSyncState,
): Promise<void> {
  const running = containers.filter((c) => c.state === "running");
  await Promise.all(running.map((c) => killContainer(deps, pod, c, 0, MESSAGE)));
  for (const container of containers) await removeContainer(deps, pod, container);
  state.restartedAllMs = deps.clock.now();
  state.actedMs = deps.clock.monotonic();
  await publish(deps, pod, await deps.podCache.observe(pod.metadata.uid), state);
}
