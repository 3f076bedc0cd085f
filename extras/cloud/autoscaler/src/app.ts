import { isApiError, isNotFound, type Node, Nodes, type Pod, Pods } from "@flotilla/api";
import type { ApiClient, EventRecorder } from "@flotilla/client";
import { Manager, Reconciler, type WorkQueue } from "@flotilla/controller";
import type { BaseDeps } from "@flotilla/process";
import { createListers } from "./listers.ts";
import type { Provider } from "./provider.ts";
import { staysWithNode, unneededNodes } from "./scale-down.ts";
import { planScaleUp } from "./scale-up.ts";
import { findGroup, isMarkedForDeletion, TO_BE_DELETED_TAINT, type View } from "./view.ts";

/** The settings, named after upstream's flags. */
export interface AutoscalerConfig {
  scanIntervalMs: number;
  scaleDownEnabled: boolean;
  /** How long after a scale-up scale-down resumes. */
  scaleDownDelayAfterAddMs: number;
  /** How long a node must have been unneeded before it is removed. */
  scaleDownUnneededTimeMs: number;
  /** Nodes with a higher ratio of requests to allocatable resources are not removed. */
  scaleDownUtilizationThreshold: number;
}

export const defaultConfig: AutoscalerConfig = {
  scanIntervalMs: 10_000,
  scaleDownEnabled: true,
  scaleDownDelayAfterAddMs: 10 * 60_000,
  scaleDownUnneededTimeMs: 10 * 60_000,
  scaleDownUtilizationThreshold: 0.5,
};

export interface AutoscalerDeps extends BaseDeps {
  client: ApiClient;
  provider: Provider;
}

const SCAN_KEY = "round";

/** Creates a manager that adds nodes for unschedulable pods and removes unneeded nodes. */
export function createAutoscaler(deps: AutoscalerDeps, config: AutoscalerConfig): Manager {
  const manager = new Manager(deps);
  const nodes = manager.informers.informer(Nodes);
  const pods = manager.informers.informer(Pods);
  const { informers, listers } = createListers(manager.informers);

  const rounds: Reconciler = new Reconciler(deps, {
    name: "cluster-autoscaler",
    reads: [nodes, pods, ...informers],
    reconcile: async () => {
      await autoscaler.round({
        nodes: nodes.lister.list(),
        pods: pods.lister.list(),
        groups: await deps.provider.groups(),
        listers,
      });
      return { requeueAfterMs: config.scanIntervalMs };
    },
  });

  const autoscaler = new Autoscaler(
    deps,
    config,
    manager.eventRecorder({ component: "cluster-autoscaler" }),
    rounds.queue,
  );

  rounds.queue.add(SCAN_KEY);
  manager.addReconciler("rounds", () => rounds);
  return manager;
}

class Autoscaler {
  private readonly deps: AutoscalerDeps;
  private readonly config: AutoscalerConfig;
  private readonly recorder: EventRecorder;
  private readonly queue: WorkQueue;
  private lastScaleUpMs = Number.NEGATIVE_INFINITY;
  /** The time since which each node has been unneeded, on the monotonic clock. */
  private unneeded = new Map<string | undefined, number>();

  constructor(
    deps: AutoscalerDeps,
    config: AutoscalerConfig,
    recorder: EventRecorder,
    queue: WorkQueue,
  ) {
    this.deps = deps;
    this.config = config;
    this.recorder = recorder;
    this.queue = queue;
  }

  async round(view: View): Promise<void> {
    await this.scaleUp(view);
    if (!this.config.scaleDownEnabled) return;
    for (const node of view.nodes.filter(isMarkedForDeletion)) await this.drain(node, view);
    await this.scaleDown(view);
  }

  private async scaleUp(view: View): Promise<void> {
    const { scaleUp, unhelped } = planScaleUp(view);
    for (const { pod, why } of unhelped) {
      this.recorder.event(
        pod,
        "Normal",
        "NotTriggerScaleUp",
        `pod didn't trigger scale-up: ${why}`,
      );
    }
    if (!scaleUp) return;
    const { group, delta, pods } = scaleUp;
    await this.deps.provider.increaseSize(group.id, delta);
    this.lastScaleUpMs = this.deps.clock.monotonic();
    this.deps.log.info("scaling up node group", {
      group: group.id,
      from: group.target,
      to: group.target + delta,
      pods: pods.length,
    });
    const change = `{${group.id} ${group.target}->${group.target + delta} (max: ${group.max})}`;
    for (const pod of pods) {
      this.recorder.event(pod, "Normal", "TriggeredScaleUp", `pod triggered scale-up: [${change}]`);
    }
  }

  /** Taints one node that has been unneeded for long enough. Later rounds drain and delete it. */
  private async scaleDown(view: View): Promise<void> {
    const nowMs = this.deps.clock.monotonic();
    const found = unneededNodes(view, this.config.scaleDownUtilizationThreshold);
    this.unneeded = new Map(
      found.map(({ node: { metadata } }) => [
        metadata.uid,
        this.unneeded.get(metadata.uid) ?? nowMs,
      ]),
    );

    if (
      nowMs - this.lastScaleUpMs < this.config.scaleDownDelayAfterAddMs ||
      view.nodes.some(isMarkedForDeletion)
    ) {
      return;
    }
    const due = found.find(
      ({ node }) =>
        nowMs - (this.unneeded.get(node.metadata.uid) ?? nowMs) >=
        this.config.scaleDownUnneededTimeMs,
    );
    if (!due) return;

    const { name, resourceVersion } = due.node.metadata;
    const taint = {
      key: TO_BE_DELETED_TAINT,
      value: String(Math.floor(this.deps.clock.now() / 1000)),
      effect: "NoSchedule",
    };
    const taints = [...(due.node.spec?.taints ?? []), taint];
    await this.deps.client.patch(Nodes, name!, {
      type: "merge",
      body: { metadata: { resourceVersion }, spec: { taints } },
    });

    this.deps.log.info("marked unneeded node for deletion", { node: name, group: due.group.id });
    this.recorder.event(
      due.node,
      "Normal",
      "ScaleDown",
      "marked the node as toBeDeleted/unschedulable",
    );
    this.queue.addAfter(SCAN_KEY, 1_000);
  }

  /**
   * Evicts the pods of a node that is marked for deletion. Once it is empty, the cloud provider
   * deletes it.
   */
  private async drain(node: Node, { pods, groups }: View): Promise<void> {
    const group = findGroup(node, groups);
    if (!group) return; // its instance has already been deleted
    const left = pods.filter(
      (pod) => pod.spec?.nodeName === node.metadata.name && !staysWithNode(pod),
    );
    for (const pod of left) if (!pod.metadata.deletionTimestamp) await this.evict(pod);
    if (left.length > 0) return void this.queue.addAfter(SCAN_KEY, 1_000);
    await this.deps.provider.remove(group.id, [node]);
    this.recorder.event(node, "Normal", "ScaleDown", "node removed by cluster autoscaler");
  }

  private async evict(pod: Pod): Promise<void> {
    const { name, namespace } = pod.metadata;
    this.recorder.event(pod, "Normal", "ScaleDown", "deleting pod for node scale down");
    const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } };
    await this.deps.client
      .createSubresource(Pods, name!, "eviction", body, { namespace })
      .catch((error) => {
        // A PodDisruptionBudget may block the eviction. The next round retries.
        if (!isNotFound(error) && !isApiError(error, "TooManyRequests")) throw error;
      });
  }
}
