import { apiError } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { WatchResponse } from "@flotilla/rpc/etcd";
import { Event_EventType, type KeyValue } from "@flotilla/rpc/etcd/kv";
import { type Entry, entryAt } from "../entry.ts";
import { ETCD_PREFIX } from "../keys.ts";
import type { Change } from "../watch-cache.ts";
import { type EtcdClient, EVERYTHING } from "./client.ts";

/** A change from etcd's history. */
export interface PastChange {
  key: Buffer;
  revision: number;
  /** The new value, or undefined if the key was deleted. */
  value: KeyValue | undefined;
  /**
   * The value before. It is undefined if the key is new, or if the old value has been compacted.
   */
  previous: KeyValue | undefined;
}

/**
 * If there are more changes, the client must list the objects again, which costs less than reading
 * so much history.
 */
const MAX_CHANGES = 20_000;
const MAX_BYTES = 64 * 1024 * 1024;
const MAX_REPLAY_MS = 5_000;

/**
 * Reads all changes to API objects after `from` up to `to` from etcd's history. It watches all
 * keys, so the change at `to` is certain to arrive, and proves that the history is complete.
 * @throws ApiError Expired if etcd has compacted the changes, or if there are too many
 */
export function replay(
  client: EtcdClient,
  clock: Clock,
  from: number,
  to: number,
): Promise<PastChange[]> {
  const changes: PastChange[] = [];
  let bytes = 0;
  const expired = () => apiError("Expired", `too old resource version: ${from} (${to})`);
  if (to - from > MAX_CHANGES) return Promise.reject(expired());

  return new Promise((resolve, reject) => {
    const finish = (outcome: PastChange[] | Error) => {
      limit.cancel();
      watch.cancel();
      if (Array.isArray(outcome)) {
        resolve(outcome);
      } else {
        reject(outcome);
      }
    };
    const limit = clock.setTimeout(() => finish(expired()), MAX_REPLAY_MS);

    const onResponse = (response: WatchResponse) => {
      if (response.canceled) return finish(expired());
      for (const { type, kv, prevKv } of response.events) {
        if (!kv) continue;
        if (kv.modRevision > to) return finish(changes);
        bytes += kv.value.length;
        if (!isRegistryKey(kv.key)) continue;

        const deleted = type === Event_EventType.DELETE;
        changes.push({
          key: kv.key,
          revision: kv.modRevision,
          value: deleted ? undefined : kv,
          previous: prevKv,
        });
      }

      if (changes.length > MAX_CHANGES || bytes > MAX_BYTES) return finish(expired());
      if (response.events.some(({ kv }) => kv?.modRevision === to)) finish(changes);
    };

    const watch = client.watch(
      { key: EVERYTHING, rangeEnd: EVERYTHING, startRevision: from + 1, prevKv: true },
      onResponse,
      finish,
    );
  });
}

const REGISTRY_PREFIX = Buffer.from(ETCD_PREFIX);

/** Returns whether a key is under the API server's prefix, since other clients may share etcd. */
export function isRegistryKey(key: Buffer): boolean {
  return (
    key.length > REGISTRY_PREFIX.length &&
    key.compare(REGISTRY_PREFIX, 0, REGISTRY_PREFIX.length, 0, REGISTRY_PREFIX.length) === 0
  );
}

/**
 * Returns the change as a cache records it.
 * @throws ApiError Expired if etcd no longer has the object that was deleted
 */
export function toCacheChange(
  { revision, value, previous }: PastChange,
  decodeEntry: (kv: KeyValue) => Entry,
): Change {
  const before = previous && decodeEntry(previous);
  if (!value) {
    if (!before) throw apiError("Expired", `too old resource version: ${revision}`);
    return { type: "DELETED", entry: entryAt(before, revision), previous: before, revision };
  }
  const type = value.createRevision === value.modRevision ? "ADDED" : "MODIFIED";
  return { type, entry: decodeEntry(value), previous: before, revision };
}
