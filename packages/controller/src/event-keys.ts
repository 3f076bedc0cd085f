import {
  getControllerRef,
  isOfType,
  type KubeObject,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import { type EventHandler, type Lister, objectKey } from "@flotilla/client";

type Meta = Pick<KubeObject, "metadata">;

/**
 * A source of events about the objects of one kind: an informer, or the API server's watch cache.
 */
export interface EventSource<T> {
  /**
   * Calls the handler's `add` for each object that exists already, then notifies it of changes.
   * Returns a function that unsubscribes.
   */
  subscribe(handler: EventHandler<T>): () => void;
}

/** Returns the keys of the objects that must be reconciled because of this object. */
export type KeysOf<T> = (object: Stored<T>) => string | Iterable<string> | undefined;

export interface WatchOptions<T> {
  /** Kinds of events that count. By default all do. */
  on?: readonly (keyof EventHandler<T>)[];
  /** Returns whether an update counts. By default each one does. */
  changed?(object: Stored<T>, old: Stored<T>): boolean;
  /**
   * Debounce delay before the key is enqueued. Further events within that time are batched with the
   * first.
   */
  debounceMs?: number;
}

/** Returns the object's own key. */
export const selfKey = ({ metadata }: Meta): string => objectKey(metadata);

/** Returns the key of the object's controller (owner reference), if that is of this type. */
export const controllerKey =
  (type: ResourceType<unknown>) =>
  (object: Meta): string | undefined => {
    const owner = getControllerRef(object);
    return owner && isOfType(owner, type)
      ? objectKey({ namespace: object.metadata.namespace, name: owner.name })
      : undefined;
  };

/** Returns the keys of all objects in the same namespace for which `concerns` returns true. */
export const keysInNamespace =
  <T extends Meta, O extends Meta>(
    lister: Lister<T>,
    concerns: (candidate: Stored<T>, object: Stored<O>) => boolean,
  ): KeysOf<O> =>
  (object) =>
    lister
      .list({ namespace: object.metadata.namespace })
      .filter((candidate) => concerns(candidate, object))
      .map(({ metadata }) => objectKey(metadata));

/**
 * Returns the key of the object's controller if it has one of this type. An object without a
 * controller yields the keys of all that would adopt it.
 */
export const claimantKeys =
  <T extends Meta, O extends Meta>(
    type: ResourceType<unknown>,
    lister: Lister<T>,
    adopts: (candidate: Stored<T>, object: Stored<O>) => boolean,
  ): KeysOf<O> =>
  (object) =>
    getControllerRef(object)
      ? controllerKey(type)(object)
      : keysInNamespace(lister, adopts)(object);

/**
 * Turns a source's events into keys. An update also yields the keys for the object's previous
 * state: if a pod gets another owner, the previous owner must count its pods again, too.
 */
export function keyEvents<T>(
  source: EventSource<T>,
  listKeys: KeysOf<T>,
  enqueue: (key: string) => void,
  { on = ["add", "update", "delete"], changed }: WatchOptions<T> = {},
): () => void {
  const add = (...states: Stored<T>[]) => {
    // A worker may pick up a key immediately. If the key were enqueued again after that, the object
    // would be reconciled twice.
    const keys = new Set(states.flatMap((object) => toKeyList(listKeys(object))));
    for (const key of keys) enqueue(key);
  };
  return source.subscribe({
    ...(on.includes("add") ? { add: (object) => add(object) } : {}),
    ...(on.includes("delete") ? { delete: (object) => add(object) } : {}),
    ...(on.includes("update")
      ? {
          update(object, old) {
            if (!changed || changed(object, old)) add(old, object);
          },
        }
      : {}),
  });
}

const toKeyList = (keys: string | Iterable<string> | undefined): string[] =>
  typeof keys === "string" ? [keys] : [...(keys ?? [])];
