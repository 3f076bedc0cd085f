import type { ObservedContainer } from "../cri/observed.ts";
import type { Pod } from "../pods/pod.ts";
import { killContainer } from "./kill.ts";
import type { WorkerDeps } from "./kit.ts";
import { type PodSyncState, publish } from "./publish.ts";
import { removeContainer } from "./records.ts";

const MESSAGE = "The container is removed because RestartAllContainers in place";

/**
 * Kills containers immediately, without their preStop hooks, and removes them in the given order (KEP-5532). The sandbox with its
 * address and volumes stays, so the next sync begins with the first init container.
 */
export async function restartAllContainers(
  kit: WorkerDeps,
  pod: Pod,
  containers: readonly ObservedContainer[],
  state: PodSyncState,
): Promise<void> {
  const running = containers.filter((c) => c.state === "running");
  await Promise.all(running.map((c) => killContainer(kit, pod, c, 0, MESSAGE)));
  for (const container of containers) await removeContainer(kit, pod, container);
  state.startedOver_ms = kit.clock.now();
  state.acted_ms = kit.clock.monotonic();
  await publish(kit, pod, await kit.podCache.observe(pod.metadata.uid), state);
}
