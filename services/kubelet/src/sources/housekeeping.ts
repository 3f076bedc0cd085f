import { sleep } from "@flotilla/base";
import { messageOf } from "../errors.ts";
import type { WorkerDeps } from "../worker/kit.ts";
import type { PodWorkers } from "../worker/workers.ts";
import type { PodManager } from "./known-pods.ts";
import type { PodConfig } from "./pod-sources.ts";

const PERIOD_MS = 2_000;

export interface HousekeepingPorts {
  kit: Pick<WorkerDeps, "clock" | "log" | "podCache" | "volumes">;
  known: PodManager;
  sources: PodConfig;
  workers: PodWorkers;
}

/** Every two seconds, stops orphaned pods and removes orphaned pod directories and mirror pods. */
export async function runHousekeeping({ kit, known, sources, workers }: HousekeepingPorts, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    await sleep(kit.clock, PERIOD_MS, signal);
    if (signal.aborted || !known.complete()) continue;
    try {
      stopOrphans(kit, workers);
      await cleanupOrphanedPodDirs(kit, workers);
      await sources.deleteOrphanedMirrorPods();
    } catch (error) {
      kit.log.warn("housekeeping failed", { error: messageOf(error) });
    }
  }
}

/** Stops pods in the runtime that the kubelet doesn't know, for instance because they were deleted while it wasn't running. */
function stopOrphans(kit: HousekeepingPorts["kit"], workers: PodWorkers): void {
  for (const observed of kit.podCache.known()) {
    if (workers.knows(observed.uid)) continue;
    kit.log.info("stopping pod that is not desired any more", { pod: `${observed.namespace}/${observed.name}`, uid: observed.uid });
    workers.terminateOrphan(observed);
  }
}

async function cleanupOrphanedPodDirs(kit: HousekeepingPorts["kit"], workers: PodWorkers): Promise<void> {
  for (const uid of kit.volumes.known()) {
    if (workers.get(uid) || kit.podCache.peek(uid)) continue;
    // A volume that is still mounted must not keep the directories of other pods from being removed.
    await kit.volumes.remove(uid).catch((error) => kit.log.warn("could not remove a pod's directory", { uid, error: messageOf(error) }));
  }
}
