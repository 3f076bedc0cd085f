import { assert, getOrInsert } from "@flotilla/base";
import { isPodTerminating, type LabelMatcher, type Pod } from "../index.ts";
import type { NodeInfo } from "./node-info.ts";

/**
 * Pods that rules about other pods can't tell apart, such as the replicas of a ReplicaSet: they
 * have the same namespace, labels and inter-pod affinity, and either all or none of them are bound
 * and terminating. A plugin evaluates a selector once for the whole class.
 */
export interface PodClass {
  /** One of the pods. Only the fields that they share may be read. */
  readonly pod: Pod;
  /** How many of the pods are on each node. Nodes without any are left out. */
  readonly counts: ReadonlyMap<NodeInfo, number>;
}

interface IndexedClass extends PodClass {
  readonly counts: Map<NodeInfo, number>;
}

function classKey(pod: Pod): string {
  const { namespace, labels } = pod.metadata;
  const { nodeName, affinity } = pod.spec;
  return JSON.stringify([
    namespace,
    labels,
    affinity?.podAffinity,
    affinity?.podAntiAffinity,
    !nodeName,
    isPodTerminating(pod),
  ]);
}

const hasPodAffinity = ({ spec: { affinity } }: Pod): boolean =>
  Boolean(affinity?.podAffinity ?? affinity?.podAntiAffinity);

/**
 * Totals over all nodes, so that a scheduling cycle doesn't have to visit each node and pod.
 * Whoever changes a node must update the index. Invariant: no count is zero, and no class is empty.
 */
export class ClusterIndex {
  readonly classes = new Map<string, IndexedClass>();
  readonly classesWithAffinity = new Set<PodClass>();
  /** The classes by each of their labels, written as "name=value". */
  readonly classesByLabel = new Map<string, Set<PodClass>>();
  /** The number of nodes that have each image. */
  readonly images = new Map<string, number>();

  /**
   * Updates the counts for a node that is added or removed.
   * @param sign 1 to add the node with its pods and images, -1 to remove them
   */
  countNode(node: NodeInfo, sign: 1 | -1): void {
    this.countImages(node, sign);
    for (const { pod } of node.pods.values()) this.countPod(node, pod, sign);
  }

  countImages(node: NodeInfo, sign: 1 | -1): void {
    for (const image of node.images.keys()) addTo(this.images, image, sign);
  }

  countPod(node: NodeInfo, pod: Pod, sign: 1 | -1): void {
    const key = classKey(pod);
    const podClass = this.classes.get(key) ?? this.addClass(key, pod);
    addTo(podClass.counts, node, sign);
    if (podClass.counts.size === 0) this.removeClass(key, podClass);
  }

  private addClass(key: string, pod: Pod): IndexedClass {
    const podClass = { pod, counts: new Map() };
    this.classes.set(key, podClass);
    if (hasPodAffinity(pod)) this.classesWithAffinity.add(podClass);
    for (const label of listLabelPairs(pod)) {
      getOrInsert(this.classesByLabel, label, () => new Set()).add(podClass);
    }
    return podClass;
  }

  private removeClass(key: string, podClass: PodClass): void {
    this.classes.delete(key);
    this.classesWithAffinity.delete(podClass);
    for (const label of listLabelPairs(podClass.pod)) {
      const classes = this.classesByLabel.get(label);
      if (classes?.delete(podClass) && classes.size === 0) this.classesByLabel.delete(label);
    }
  }
}

const listLabelPairs = ({ metadata }: Pod): string[] =>
  Object.entries(metadata.labels ?? {}).map(([name, value]) => `${name}=${value}`);

function addTo<K>(counts: Map<K, number>, key: K, amount: number): void {
  const count = (counts.get(key) ?? 0) + amount;
  assert(count >= 0, "only what has been added to the index is removed");
  if (count === 0) {
    counts.delete(key);
  } else {
    counts.set(key, count);
  }
}

/**
 * The nodes and pods that one scheduling cycle sees. Nominations and preemption derive snapshots in
 * which some nodes are replaced by copies with other pods. These share the index, and correct what
 * they read from it.
 */
export class Snapshot {
  readonly nodes: readonly NodeInfo[];
  private readonly index: ClusterIndex;
  /** Maps each of `nodes` that is a copy to the node that the index counts in its place. */
  private readonly originals: ReadonlyMap<NodeInfo, NodeInfo>;

  /** @param index must count exactly these nodes */
  constructor(
    nodes: readonly NodeInfo[],
    index: ClusterIndex,
    originals: ReadonlyMap<NodeInfo, NodeInfo> = new Map(),
  ) {
    this.nodes = nodes;
    this.index = index;
    this.originals = originals;
  }

  /**
   * Builds a snapshot with an index of its own, which takes time in proportion to the number of
   * pods.
   */
  static of(nodes: readonly NodeInfo[]): Snapshot {
    const index = new ClusterIndex();
    for (const node of nodes) index.countNode(node, 1);
    return new Snapshot(nodes, index);
  }

  /** The nodes that `replace` has put in. */
  get copies(): NodeInfo[] {
    return [...this.originals.keys()];
  }

  /**
   * Returns a snapshot in which some nodes have other pods.
   * @param copies maps nodes of this snapshot to their replacements
   */
  replace(copies: ReadonlyMap<NodeInfo, NodeInfo>): Snapshot {
    const originals = new Map(this.originals);
    for (const [node, copy] of copies) {
      originals.set(copy, originals.get(node) ?? node);
      originals.delete(node);
    }
    const nodes = this.nodes.map((node) => copies.get(node) ?? node);
    return new Snapshot(nodes, this.index, originals);
  }

  nodesWithImage(image: string): number {
    return this.index.images.get(image) ?? 0;
  }

  /**
   * Returns the number of pods on each node that match the selector and `matches`. Nodes without
   * any are left out.
   * @param matches may only read what the pods of a PodClass share
   */
  countPods(selector: LabelMatcher, matches: (pod: Pod) => boolean): ReadonlyMap<NodeInfo, number> {
    const { exact } = selector;
    const candidates = exact
      ? (this.index.classesByLabel.get(`${exact.label}=${exact.value}`) ?? [])
      : this.index.classes.values();
    const isSelected = (pod: Pod) => selector.matches(pod.metadata.labels) && matches(pod);
    const classes = this.corrected(
      [...candidates].filter(({ pod }) => isSelected(pod)),
      isSelected,
    );
    if (classes.length === 1) return classes[0]!.counts;
    const total = new Map<NodeInfo, number>();
    for (const { counts } of classes) for (const [node, count] of counts) addTo(total, node, count);
    return total;
  }

  /** Returns the pods with inter-pod affinity or anti-affinity. */
  podsWithAffinity(): readonly PodClass[] {
    return this.corrected([...this.index.classesWithAffinity], hasPodAffinity);
  }

  /**
   * Replaces the pods of the original nodes with the pods of the nodes' copies.
   * @param indexed the classes of the index whose pods match
   */
  private corrected(
    indexed: readonly PodClass[],
    matches: (pod: Pod) => boolean,
  ): readonly PodClass[] {
    if (this.originals.size === 0) return indexed;
    const selected = indexed.map((podClass) => this.withoutReplaced(podClass));
    for (const copy of this.originals.keys()) {
      for (const { pod } of copy.pods.values()) {
        if (matches(pod)) selected.push({ pod, counts: new Map([[copy, 1]]) });
      }
    }
    return selected;
  }

  private withoutReplaced(podClass: PodClass): PodClass {
    let counts: Map<NodeInfo, number> | undefined;
    for (const original of this.originals.values()) {
      if (!podClass.counts.has(original)) continue;
      counts ??= new Map(podClass.counts);
      counts.delete(original);
    }
    return counts ? { pod: podClass.pod, counts } : podClass;
  }
}
