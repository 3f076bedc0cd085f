import { isConditionTrue, type Node } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { Informer } from "@flotilla/client";

const EVICTION_TAINTS = ["node.kubernetes.io/unreachable", "node.kubernetes.io/not-ready"];

const isReady = ({ status }: Node): boolean => isConditionTrue(status?.conditions, "Ready");
/** The node lifecycle controller rate limits this taint. The deletion of the pods follows when their tolerations expire. */
const isEvicted = ({ spec }: Node): boolean =>
  (spec?.taints ?? []).some(({ key, effect }) => effect === "NoExecute" && EVICTION_TAINTS.includes(key));

/** Records which nodes become NotReady after the first fault, and how fast the nodes that faults have taken down are evicted. */
export class NodeLosses {
  private readonly clock: Clock;
  private readonly targets = new Set<string>();
  private readonly bystanders = new Set<string>();
  private readonly evictions_ms: number[] = [];
  private healed_ms: number | undefined;

  constructor(clock: Clock, nodes: Pick<Informer<Node>, "subscribe">, over: AbortSignal) {
    this.clock = clock;
    over.addEventListener("abort", nodes.subscribe({ update: (node, old) => this.update(node, old) }), { once: true });
  }

  /** Adds the nodes that a fault is about to take down. */
  expect(nodes: readonly string[]): void {
    for (const name of nodes) this.targets.add(name);
  }

  /** Ends the measurement of the eviction rate. Call when nodes come back. */
  healed(): void {
    this.healed_ms ??= this.clock.monotonic();
  }

  /** The number of nodes that became NotReady although no fault took them down. */
  get notReadyNodes(): number {
    return this.bystanders.size;
  }

  /**
   * Nodes per second, from the first eviction until nodes came back. The first eviction doesn't count, since a token bucket allows it at
   * once. Undefined if no fault took a node down.
   */
  get evictionRate(): number | undefined {
    if (this.targets.size === 0) return undefined;
    const [first_ms = 0, ...later] = this.evictions_ms;
    return later.length === 0 ? 0 : (later.length * 1000) / ((this.healed_ms ?? this.clock.monotonic()) - first_ms);
  }

  private update(node: Node, old: Node): void {
    const name = node.metadata.name ?? "";
    if (!this.targets.has(name)) {
      if (isReady(old) && !isReady(node)) this.bystanders.add(name);
    } else if (this.healed_ms === undefined && isEvicted(node) && !isEvicted(old)) this.evictions_ms.push(this.clock.monotonic());
  }
}
