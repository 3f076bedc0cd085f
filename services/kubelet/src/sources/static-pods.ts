import { sleep } from "@flotilla/base";
import type { KubeletConfig } from "../config.ts";
import type { PodCache } from "../cri/pod-cache.ts";
import type { Pod } from "../pods/pod.ts";
import { type ManifestDeps, watchManifests } from "./manifests.ts";

/**
 * Delivers the static pods of this node. It first waits until the runtime has listed its pods,
 * since an older version of a static pod may still be running.
 */
export async function runStaticPods(
  deps: ManifestDeps & { podCache: PodCache },
  config: KubeletConfig,
  deliver: (pods: Pod[]) => void,
  signal: AbortSignal,
): Promise<void> {
  if (config.manifestPath === "") {
    deliver([]);
    return;
  }
  // The PLEG makes the same call, and reports its errors.
  while (!signal.aborted && !(await deps.podCache.relist().catch(() => undefined))) {
    await sleep(deps.clock, 50, signal);
  }
  await watchManifests(
    deps,
    config.manifestPath,
    config.nodeName,
    config.fileCheckFrequencyMs,
    deliver,
    signal,
  );
}
