import { jsonEqual, maxResourceLists } from "@flotilla/api";
import { Code, RpcError } from "@flotilla/rpc";
import { cgroupSettings, type PodCgroupResources, podAmounts } from "../../containers/resources.ts";
import type { Pod } from "../../pods/pod.ts";
import type { WorkerDeps } from "../deps.ts";

/** The sandbox whose cgroup is changed. */
interface Target {
  runtime: WorkerDeps["runtime"];
  /**
   * The sandbox's ID. Undefined if the pod has no sandbox. The next one is created with the
   * allocated resources.
   */
  sandboxId: string | undefined;
  /** Whether the resize requires this cgroup, because the pod-level resources have changed. */
  isNeeded: boolean;
}

/**
 * Resizes the pod-level cgroup. This takes two steps, because a child cgroup can't exceed its
 * parent. Example for a change from 200m to 100m CPU:
 *
 * 1. `widen`: the pod has 200m, the larger of the two
 * 2. the containers get their new limits
 * 3. `finalize`: the pod has 100m
 */
export class PodCgroup {
  /**
   * The cgroup's resources during a resize. Otherwise undefined, and the cgroup has the allocated
   * resources.
   */
  private actual: PodCgroupResources | undefined;
  private isKnown = true;

  /**
   * Records that the cgroup may differ from the allocated resources, so that `finalize` sets them
   * once.
   */
  markUnknown(): void {
    this.isKnown = false;
  }

  /** Begins a resize. `before` is the pod with the resources that it has had so far. */
  begin(before: Pod): void {
    this.actual ??= podAmounts(before.spec);
  }

  async widen(target: Target, pod: Pod): Promise<void> {
    if (!this.actual) return;
    const larger = pickLargerResources(this.actual, podAmounts(pod.spec));
    if (!jsonEqual(larger, this.actual)) await update(target, larger);
    this.actual = larger;
  }

  async finalize(target: Target, pod: Pod): Promise<void> {
    if (this.actual || !this.isKnown) await update(target, podAmounts(pod.spec));
    this.actual = undefined;
    this.isKnown = true;
  }
}

/**
 * Returns the larger of the actual and the requested value of each resource. A resource that has
 * had no limit gets none yet, because a container's old limit may be above the pod's first one.
 */
function pickLargerResources(
  actual: PodCgroupResources,
  requested: PodCgroupResources,
): PodCgroupResources {
  const limits = Object.entries(maxResourceLists(actual.limits, requested.limits)).filter(
    ([name]) => name in actual.limits,
  );
  return {
    requests: maxResourceLists(actual.requests, requested.requests),
    limits: Object.fromEntries(limits),
  };
}

async function update(
  { runtime, sandboxId, isNeeded }: Target,
  { requests, limits }: PodCgroupResources,
): Promise<void> {
  if (sandboxId === undefined) return;
  try {
    await runtime.updatePodSandboxResources(sandboxId, cgroupSettings(requests, limits));
  } catch (error) {
    // Some runtimes create no pod-level cgroups. Only the container limits apply then.
    const hasNoCgroup = error instanceof RpcError && error.code === Code.UNIMPLEMENTED;
    if (isNeeded || !hasNoCgroup) throw error;
  }
}
