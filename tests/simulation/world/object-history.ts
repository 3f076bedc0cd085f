import type { KubeObject } from "@flotilla/api";
import { ETCD_PREFIX, resourceOfKey, resourcePrefix } from "@flotilla/api/etcd-keys.ts";
import type { WatchedEvent } from "@flotilla/checkers";
import { Oracle } from "@flotilla/etcd/oracle";
import type { SimMember, Simulator } from "@flotilla/etcd/virtual";

/** Changes of these kinds are shown in the trace. */
const TRACED = new Set([
  "pods",
  "deployments",
  "replicasets",
  "statefulsets",
  "jobs",
  "services",
  "nodes",
]);

/**
 * Everything ever written to etcd, in order. It is read directly from the members, not through an
 * API server, so the checks have an independent view.
 */
export class ObjectHistory {
  private readonly oracle: Oracle;
  private readonly simulator: Simulator;
  private tracedCount = 0;

  constructor(simulator: Simulator) {
    this.simulator = simulator;
    this.oracle = new Oracle(simulator);
  }

  /**
   * Must be called after each event.
   * @throws Violation if two members have different histories
   */
  observe(members: readonly SimMember[]): void {
    for (const member of members) {
      const store = member.running?.replica.stateMachine.store;
      if (store) this.oracle.observe(member.name, store);
    }
    const { history } = this.oracle;
    for (; this.tracedCount < history.length; this.tracedCount++) {
      this.trace(history[this.tracedCount]!);
    }
  }

  get revision(): number {
    return this.oracle.revision;
  }

  get history(): readonly WatchedEvent[] {
    return this.oracle.history;
  }

  /** Returns all changes of a kind, such as "pods". */
  changes(resource: string): WatchedEvent[] {
    const prefix = resourcePrefix(resource);
    return this.history.filter(({ key }) => key.startsWith(prefix));
  }

  /** Returns the objects of a kind as they are at the end of the history. */
  objects<T = KubeObject>(resource: string): T[] {
    const newest = new Map<string, WatchedEvent>();
    for (const event of this.changes(resource)) newest.set(event.key, event);
    return [...newest.values()].flatMap((event) =>
      event.type === "put" ? [parseObject<T>(event)] : [],
    );
  }

  private trace({ type, key, mod, value = "", prev }: WatchedEvent): void {
    const resource = resourceOfKey(key);
    if (!key.startsWith(ETCD_PREFIX) || !TRACED.has(resource)) return;
    const name = key.slice(resourcePrefix(resource).length);
    const done = type === "delete" ? "gone" : prev === null ? "created" : "changed";
    const [, phase] = /"phase":"(\w+)"/.exec(value) ?? [];
    const terminating = value.includes('"deletionTimestamp"') ? "ending" : undefined;
    const state = [phase, terminating].filter((word) => word !== undefined).join(", ");
    this.simulator.note(
      "etcd",
      `${mod} ${resource}/${name} ${done}${state && type === "put" ? ` (${state})` : ""}`,
    );
  }
}

/** Parses an object and adds its resource version, which isn't stored. */
export function parseObject<T = KubeObject>({ value, mod }: WatchedEvent): T {
  const object = JSON.parse(Buffer.from(value!, "latin1").toString()) as KubeObject;
  object.metadata.resourceVersion = String(mod);
  return object as T;
}
