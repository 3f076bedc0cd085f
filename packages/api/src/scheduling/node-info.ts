import type { Node, Pod, Taint } from "../index.ts";
import { type Amounts, addInto, getAllocatable, type PodAmounts, podAmounts } from "./resources.ts";

/** A pod on a node, with its precomputed resource requests. */
export interface PlacedPod {
  pod: Pod;
  amounts: PodAmounts;
}

export interface HostPort {
  ip: string;
  protocol: string;
  port: number;
}

/**
 * Positions in a NodeInfo's `totals`. Each amount of memory follows the corresponding amount of
 * CPU.
 */
const ALLOCATABLE = 0;
const REQUESTED = 2;
const ESTIMATED = 4;
const FREE_PODS = 6;

const NO_TAINTS: readonly Taint[] = [];

/**
 * One node with the pods that run on it or have been assigned to it.
 * Amounts have the units of `Amounts`.
 * Invariant: the requested and estimated amounts are the sums over `pods`.
 */
export class NodeInfo {
  node!: Node;
  // These are derived from `node`. A scheduling cycle reads them for hundreds of nodes.
  name!: string;
  labels!: Record<string, string>;
  taints!: readonly Taint[];
  unschedulable!: boolean;
  /** The size in bytes of each image on the node, under each of its names. */
  images!: ReadonlyMap<string, number>;

  readonly pods = new Map<string, PlacedPod>();
  /** The keys of those among `pods` that are only nominated for the node. */
  readonly nominated = new Set<string>();

  private allocatableAmounts!: Amounts;
  private readonly requestedAmounts: Amounts = new Map();
  /**
   * The amounts that every cycle reads. They are in one array because the time to evaluate a node
   * is mostly spent on cache misses, and each lookup in a Map adds several.
   */
  private readonly totals = [0, 0, 0, 0, 0, 0, 0];

  constructor(node: Node) {
    this.setNode(node);
  }

  setNode(node: Node): void {
    this.node = node;
    this.name = node.metadata.name!;
    this.labels = node.metadata.labels ?? {};
    this.taints = node.spec?.taints ?? NO_TAINTS;
    this.unschedulable = node.spec?.unschedulable ?? false;
    this.allocatableAmounts = getAllocatable(node);
    this.totals[ALLOCATABLE] = this.allocatableAmounts.get("cpu") ?? 0;
    this.totals[ALLOCATABLE + 1] = this.allocatableAmounts.get("memory") ?? 0;
    this.totals[FREE_PODS] = this.allocatable("pods") - this.pods.size;
    const images = node.status?.images ?? [];
    this.images = new Map(
      images.flatMap(({ names = [], sizeBytes = 0 }) =>
        names.map((name) => [name, Number(sizeBytes)]),
      ),
    );
  }

  /** Returns 0 for a resource that the node doesn't have. */
  allocatable(resource: string): number {
    return this.total(ALLOCATABLE, resource) ?? this.allocatableAmounts.get(resource) ?? 0;
  }

  requested(resource: string): number {
    return this.total(REQUESTED, resource) ?? this.requestedAmounts.get(resource) ?? 0;
  }

  /**
   * Works like `requested`, but with the assumed minimum of CPU and memory for containers that
   * request none.
   */
  estimated(resource: string): number {
    return this.total(ESTIMATED, resource) ?? this.requested(resource);
  }

  /** How many more pods fit on the node. */
  get freePods(): number {
    return this.totals[FREE_PODS]!;
  }

  add(pod: Pod): void {
    const key = podKey(pod);
    this.remove(key);
    const placed = { pod, amounts: podAmounts(pod) };
    this.pods.set(key, placed);
    this.count(placed, 1);
  }

  remove(key: string): void {
    const placed = this.pods.get(key);
    if (!placed) return;
    this.pods.delete(key);
    this.count(placed, -1);
  }

  /**
   * Returns a copy without some pods. Preemption uses it to find out what their removal would
   * change.
   */
  without(keys: Iterable<string>): NodeInfo {
    const copy = new NodeInfo(this.node);
    const removed = new Set(keys);
    for (const [key, placed] of this.pods) {
      if (removed.has(key)) continue;
      copy.pods.set(key, placed);
      copy.count(placed, 1);
      if (this.nominated.has(key)) copy.nominated.add(key);
    }
    return copy;
  }

  private total(at: number, resource: string): number | undefined {
    if (resource === "cpu") return this.totals[at];
    return resource === "memory" ? this.totals[at + 1] : undefined;
  }

  private count({ amounts }: PlacedPod, sign: 1 | -1): void {
    const { totals, requestedAmounts } = this;
    addInto(requestedAmounts, amounts.requested, sign);
    totals[REQUESTED] = requestedAmounts.get("cpu") ?? 0;
    totals[REQUESTED + 1] = requestedAmounts.get("memory") ?? 0;
    totals[ESTIMATED]! += sign * amounts.estimated.cpu;
    totals[ESTIMATED + 1]! += sign * amounts.estimated.memory;
    totals[FREE_PODS]! -= sign;
  }
}

/** Returns a key that identifies the pod. A later pod with the same name gets another key. */
export function podKey(pod: Pod): string {
  return pod.metadata.uid ?? `${pod.metadata.namespace}/${pod.metadata.name}`;
}

export function listHostPorts(pod: Pod): HostPort[] {
  const containers = [
    ...pod.spec.containers,
    ...(pod.spec.initContainers ?? []).filter((c) => c.restartPolicy === "Always"),
  ];
  return containers.flatMap((c) =>
    (c.ports ?? [])
      .filter((p) => p.hostPort)
      .map((p) => ({
        ip: p.hostIP || "0.0.0.0",
        protocol: p.protocol ?? "TCP",
        port: p.hostPort!,
      })),
  );
}
