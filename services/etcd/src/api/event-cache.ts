import type { Version } from "@flotilla/mvcc";
import { Writer } from "@flotilla/rpc/transport";
import { encodeEvent } from "../codec/kv-responses.ts";

/**
 * Limits the cached events, because a watcher that catches up can encode much of the history within
 * one revision.
 */
const MAX_CACHED = 4096;

/**
 * Keeps encoded events, so that a change is encoded only once for all its watchers. The cache
 * serves only the revision that is being published, and starts empty for the next one.
 */
export class EventCache {
  private revision = 0;
  private readonly single = [new Map<Version, Buffer>(), new Map<Version, Buffer>()] as const;
  private readonly joined = [
    new Map<Version, { last: Version; count: number; bytes: Buffer }>(),
    new Map<Version, { last: Version; count: number; bytes: Buffer }>(),
  ] as const;

  /** Returns the versions as the events of a WatchResponse (its field 11). */
  join(versions: readonly Version[], withPrev: boolean, revision: number): Buffer {
    if (revision !== this.revision || this.single[0].size + this.single[1].size > MAX_CACHED) {
      this.clear(revision);
    }
    const first = versions[0]!;
    const last = versions[versions.length - 1]!;
    const known = this.joined[withPrev ? 1 : 0].get(first);
    // Lists with the same first and last version and the same length are equal if they have at most
    // two versions. Longer lists may differ in the middle, since watchers have different filters,
    // so they are encoded again.
    if (known && known.last === last && known.count === versions.length && versions.length <= 2) {
      return known.bytes;
    }
    const w = new Writer(versions.reduce((n, v) => n + v.key.length + v.size + 96, 0));
    for (const v of versions) w.bytes(0x5a, this.encoded(v, withPrev));
    const bytes = w.finish();
    this.joined[withPrev ? 1 : 0].set(first, { last, count: versions.length, bytes });
    return bytes;
  }

  private encoded(v: Version, withPrev: boolean): Buffer {
    const cache = this.single[withPrev ? 1 : 0];
    let bytes = cache.get(v);
    if (!bytes) {
      bytes = encodeEvent(v, withPrev);
      cache.set(v, bytes);
    }
    return bytes;
  }

  private clear(revision: number): void {
    this.revision = revision;
    for (const map of [...this.single, ...this.joined]) map.clear();
  }
}
