import { hasPodLevelResources, jsonEqual, maxResourceLists, type Pod } from "@flotilla/api";
import { Code, RpcError } from "@flotilla/rpc";
import { type CgroupAmounts, cgroupSettings, podAmounts } from "../../containers/resources.ts";
import type { Kit } from "../kit.ts";

type Runtime = Kit["runtime"];

/**
 * Resizes the cgroup around a pod's containers. This takes two steps, because no cgroup can have more than the one around it.
 * Example for a change from 200m to 100m CPU:
 *
 *   1. `widen`: the pod has 200m, the larger of both
 *   2. the containers get their new limits
 *   3. `settle`: the pod has 100m
 */
export class PodCgroup {
  /** What the cgroup has during a resize. At other times this is undefined, and the cgroup has what the pod was given. */
  private has: CgroupAmounts | undefined;

  /** Begins a resize. `before` is the pod with the resources that it has had so far. */
  begin(before: Pod): void {
    this.has ??= podAmounts(before.spec!);
  }

  /** @param sandboxId undefined if the pod has no sandbox. The next one is made with the new resources */
  async widen(runtime: Runtime, pod: Pod, sandboxId: string | undefined): Promise<void> {
    if (!this.has) return;
    const wanted = podAmounts(pod.spec!);
    if (sandboxId === undefined || jsonEqual(this.has, wanted)) {
      this.has = undefined;
      return;
    }
    const larger = largerOf(this.has, wanted);
    if (!jsonEqual(larger, this.has)) await update(runtime, pod, sandboxId, larger);
    this.has = larger;
  }

  async settle(runtime: Runtime, pod: Pod, sandboxId: string | undefined): Promise<void> {
    if (this.has && sandboxId !== undefined) await update(runtime, pod, sandboxId, podAmounts(pod.spec!));
    this.has = undefined;
  }
}

/** A resource that has had no limit gets none yet, because a container's old limit may be above the pod's first one. */
function largerOf(has: CgroupAmounts, wanted: CgroupAmounts): CgroupAmounts {
  const limits = Object.entries(maxResourceLists(has.limits, wanted.limits)).filter(([name]) => name in has.limits);
  return { requests: maxResourceLists(has.requests, wanted.requests), limits: Object.fromEntries(limits) };
}

async function update(runtime: Runtime, pod: Pod, sandboxId: string, { requests, limits }: CgroupAmounts): Promise<void> {
  try {
    await runtime.updatePodSandboxResources(sandboxId, cgroupSettings(requests, limits));
  } catch (error) {
    // Some runtimes make no cgroups for pods. This only matters if the pod names resources for itself as a whole.
    const hasNoCgroup = error instanceof RpcError && error.code === Code.UNIMPLEMENTED;
    if (!hasNoCgroup || hasPodLevelResources(pod.spec!)) throw error;
  }
}
