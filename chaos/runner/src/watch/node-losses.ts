import { findCondition, isConditionTrue, type Node } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { Informer } from "@flotilla/client";

const EVICTION_TAINTS = ["node.kubernetes.io/unreachable", "node.kubernetes.io/not-ready"];
const TIMESTAMP_RESOLUTION_MS = 1000;

const isReady = ({ status }: Node): boolean => isConditionTrue(status?.conditions, "Ready");
const getTransitionTime = ({ status }: Node) =>
  findCondition(status?.conditions, "Ready")?.lastTransitionTime;
/**
 * Returns the taint that evicts a node's pods. The node lifecycle controller rate limits this
 * taint. The deletion of the pods follows when their tolerations expire.
 */
const findEvictionTaint = ({ spec }: Node) =>
  spec?.taints?.find(({ key, effect }) => effect === "NoExecute" && EVICTION_TAINTS.includes(key));

/**
 * Records which nodes become NotReady after the first fault, and how fast the nodes that faults
 * have taken down are evicted.
 */
export class NodeLosses {
  private readonly clock: Clock;
  private readonly targets = new Set<string>();
  private readonly bystanders = new Set<string>();
  private readonly evictionsMs: number[] = [];
  private healedMs: number | undefined;

  constructor(clock: Clock, nodes: Pick<Informer<Node>, "subscribe">, over: AbortSignal) {
    this.clock = clock;
    over.addEventListener(
      "abort",
      nodes.subscribe({ update: (node, old) => this.update(node, old) }),
      { once: true },
    );
  }

  /** Adds the nodes that a fault is about to take down. */
  expect(nodes: readonly string[]): void {
    for (const name of nodes) this.targets.add(name);
  }

  /** Ends the measurement of the eviction rate. Call when nodes come back. */
  healed(): void {
    this.healedMs ??= this.clock.monotonic();
  }

  /** Returns the number of nodes that became NotReady although no fault took them down. */
  get notReadyNodes(): number {
    return this.bystanders.size;
  }

  /**
   * Returns the eviction rate in nodes per second, from the first eviction until nodes came back.
   * The first eviction doesn't count, since a token bucket allows it at once. The result is
   * undefined if no fault took a node down.
   */
  get evictionRate(): number | undefined {
    if (this.targets.size === 0) return undefined;
    const [firstMs = 0, ...later] = this.evictionsMs.toSorted((a, b) => a - b);
    return later.length === 0
      ? 0
      : (later.length * 1000) / ((this.healedMs ?? this.clock.monotonic()) - firstMs);
  }

  private update(node: Node, old: Node): void {
    const name = node.metadata.name ?? "";
    if (!this.targets.has(name)) {
      // After an interrupted watch, only the transition time shows that a node was NotReady
      // meanwhile.
      if (isReady(old) && (!isReady(node) || getTransitionTime(node) !== getTransitionTime(old))) {
        this.bystanders.add(name);
      }
      return;
    }

    const taint = findEvictionTaint(node);
    if (!taint || findEvictionTaint(old)) return;

    // A watch that lags delivers the taints late and all at once.
    const lagMs = taint.timeAdded
      ? Math.max(0, this.clock.now() - Date.parse(taint.timeAdded) - TIMESTAMP_RESOLUTION_MS)
      : 0;
    const addedMs = this.clock.monotonic() - lagMs;
    if (addedMs < (this.healedMs ?? Infinity)) this.evictionsMs.push(addedMs);
  }
}
