import { join } from "node:path";
import { podLogDirectory } from "../containers/sandbox-config.ts";
import type { ObservedContainer, ObservedPod } from "../cri/observed.ts";
import { isRpcNotFound } from "../errors.ts";
import type { Pod } from "../pods/pod.ts";
import type { WorkerDeps } from "./deps.ts";

/**
 * How many instances of each container are kept: the newest and the one before, for lastState and
 * for `kubectl logs --previous`.
 */
const KEPT_PER_CONTAINER = 2;

/**
 * Returns the dead containers beyond those that are kept, and the sandboxes that no container needs
 * anymore.
 */
export function collectableContainers(observed: ObservedPod): {
  containers: ObservedContainer[];
  sandboxes: string[];
} {
  const seen = new Map<string, number>();
  const containers = observed.containers.filter((container) => {
    const count = (seen.get(container.name) ?? 0) + 1;
    seen.set(container.name, count);
    return count > KEPT_PER_CONTAINER && container.state !== "running";
  });
  const kept = new Set(
    observed.containers
      .filter((container) => !containers.includes(container))
      .map((container) => container.sandboxId),
  );
  const sandboxes = observed.sandboxes
    .slice(1)
    .filter((sandbox) => !sandbox.ready && !kept.has(sandbox.id))
    .map((sandbox) => sandbox.id);
  return { containers, sandboxes };
}

/** Removes a pod's old dead containers with their logs, and the sandboxes that are left unused. */
export async function garbageCollectPod(
  deps: Pick<WorkerDeps, "host" | "logDirectory" | "runtime">,
  pod: Pod,
  observed: ObservedPod,
): Promise<void> {
  const old = collectableContainers(observed);
  for (const container of old.containers) await removeContainer(deps, pod, container);
  for (const id of old.sandboxes) await deps.runtime.removePodSandbox(id);
}

/** Removes a container and its log. */
export async function removeContainer(
  deps: Pick<WorkerDeps, "host" | "logDirectory" | "runtime">,
  pod: Pod,
  container: ObservedContainer,
): Promise<void> {
  await deps.runtime.removeContainer(container.id);
  await deps.host.files.removeLog(
    join(podLogDirectory(deps.logDirectory, pod), container.name, `${container.restartCount}.log`),
  );
}

/** Removes a deleted pod's containers, sandboxes and log directory. */
export async function removePodFromRuntime(
  deps: Pick<WorkerDeps, "host" | "logDirectory" | "podCache" | "runtime" | "starts">,
  pod: Pod,
): Promise<void> {
  const observed = await deps.podCache.observe(pod.metadata.uid);
  const ignoreNotFound = (error: unknown) => {
    if (!isRpcNotFound(error)) throw error;
  };
  await deps.starts.remove(pod, async () => {
    await Promise.all(
      observed.containers.map((container) =>
        deps.runtime.removeContainer(container.id).catch(ignoreNotFound),
      ),
    );
    await Promise.all(
      observed.sandboxes.map((sandbox) =>
        deps.runtime.removePodSandbox(sandbox.id).catch(ignoreNotFound),
      ),
    );
  });
  await deps.host.files.removeLogDirectory(podLogDirectory(deps.logDirectory, pod));
  await deps.podCache.observe(pod.metadata.uid);
}
