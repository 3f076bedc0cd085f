import {
  type Event,
  Events,
  type KubeObject,
  type Pod,
  Pods,
  type ResourceType,
} from "@flotilla/api";

/** Names an object as kubectl does: "pod/web-1". */
export const formatRef = ({ kind, metadata }: KubeObject): string =>
  `${kind?.toLowerCase()}/${metadata.name}`;

const buildObjectKey = (
  kind: string | undefined,
  namespace: string | undefined,
  name: string | undefined,
): string => `${kind}/${namespace ?? ""}/${name}`;

export const eventTimeMs = (event: Event): number =>
  Date.parse(
    event.series?.lastObservedTime ??
      event.lastTimestamp ??
      event.eventTime ??
      event.metadata.creationTimestamp ??
      "",
  );

/** The objects that were read from a cluster, all at about the same time. */
export class ClusterSnapshot {
  readonly nowMs: number;
  /** Whether it has only some of the nodes, pods and events, because the cluster is large. */
  readonly isSample: boolean;
  private readonly kinds: ReadonlyMap<string, readonly KubeObject[]>;
  private readonly byName = new Map<string, KubeObject>();
  private readonly podsByNode: ReadonlyMap<string | undefined, Pod[]>;
  private readonly eventsOf = new Map<string, Event[]>();

  /**
   * @param kinds the objects of each kind that could be read, by the kind's name. Each object has
   *   its `kind`.
   */
  constructor(kinds: ReadonlyMap<string, readonly KubeObject[]>, nowMs: number, isSample = false) {
    this.kinds = kinds;
    this.nowMs = nowMs;
    this.isSample = isSample;
    for (const object of [...kinds.values()].flat()) {
      this.byName.set(
        buildObjectKey(object.kind, object.metadata.namespace, object.metadata.name),
        object,
      );
    }
    this.podsByNode = Map.groupBy(this.all(Pods) ?? [], ({ spec }) => spec?.nodeName);
    for (const event of this.all(Events) ?? []) {
      const { kind, namespace, name } = event.involvedObject;
      const key = buildObjectKey(kind, namespace, name);
      this.eventsOf.set(key, [...(this.eventsOf.get(key) ?? []), event]);
    }
    for (const list of this.eventsOf.values()) list.sort((a, b) => eventTimeMs(b) - eventTimeMs(a));
  }

  /** Returns all objects of a kind, or undefined if they could not be read. */
  all<T>(type: ResourceType<T>, namespace?: string): readonly T[] | undefined {
    const list = this.kinds.get(type.kind);
    const inside =
      namespace === undefined
        ? list
        : list?.filter((object) => object.metadata.namespace === namespace);
    return inside as readonly T[] | undefined;
  }

  /** Returns the pods on a node, or undefined if pods could not be read. */
  podsOn(node: string | undefined): readonly Pod[] | undefined {
    return this.all(Pods) && (this.podsByNode.get(node) ?? []);
  }

  one<T>(type: ResourceType<T>, name: string | undefined, namespace?: string): T | undefined {
    return this.byName.get(buildObjectKey(type.kind, namespace, name)) as T | undefined;
  }

  /**
   * Returns an object's events, newest first. Excludes the events of earlier objects with the same
   * name.
   */
  events({ kind, metadata }: KubeObject): readonly Event[] {
    // Node events are in the "default" namespace, and some use the node's name as its UID.
    const found = this.eventsOf.get(buildObjectKey(kind, metadata.namespace, metadata.name)) ?? [];
    const uids = [undefined, "", metadata.uid, metadata.name];
    return found.filter(({ involvedObject }) => uids.includes(involvedObject.uid));
  }

  /** Returns the objects of a kind that have an owner reference to `owner`. */
  owned<T>(type: ResourceType<T>, owner: KubeObject): readonly T[] {
    const all = (this.all(type, owner.metadata.namespace) ?? []) as readonly KubeObject[];
    return all.filter(({ metadata }) =>
      metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid),
    ) as T[];
  }
}
