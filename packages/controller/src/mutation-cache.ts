import type { Stored } from "@flotilla/api";
import type { Informer } from "@flotilla/client";

/**
 * A mutation cache, like client-go's MutationCache: lets a controller read its own writes. The
 * informer cache lags behind them, and until it catches up a controller that counts objects would
 * count the same one again. Invariant: it only holds objects of which the informer has an older
 * version, so it never outgrows the informer's cache.
 */
export class MutationCache<T> {
  private readonly informer: Informer<T>;
  private readonly newer = new Map<string, Stored<T>>();

  constructor(informer: Informer<T>) {
    this.informer = informer;
    const forgetOlder = (object: Stored<T>) => void this.latest(object);
    informer.subscribe({
      update: forgetOlder,
      delete: (object) => this.newer.delete(object.metadata.uid),
    });
  }

  /** Remembers an object that the server returned for a write. */
  mutation(object: Stored<T>): void {
    const { name, namespace, uid } = object.metadata;
    const cached = this.informer.lister.get(name, namespace);
    if (cached?.metadata.uid === uid && isOlder(cached, this.newer.get(uid) ?? object)) {
      this.newer.set(uid, object);
    }
  }

  /**
   * Returns the newest versions of objects that were read earlier, without those that have been
   * deleted. This is needed after each `await`, because the cache may have been updated meanwhile.
   */
  current(objects: Stored<T>[]): Stored<T>[] {
    return objects
      .map((object) => {
        const { name, namespace, uid } = object.metadata;
        const cached = this.informer.lister.get(name, namespace);
        if (cached?.metadata.uid !== uid) return undefined;
        const newest = this.latest(cached);
        return isOlder(newest, object) ? object : newest;
      })
      .filter((object) => object !== undefined);
  }

  /** Returns the object from the cache or the one last written, whichever is newer. */
  latest(cached: Stored<T>): Stored<T> {
    const mutated = this.newer.get(cached.metadata.uid);
    if (!mutated) return cached;
    if (isOlder(cached, mutated)) return mutated;
    this.newer.delete(cached.metadata.uid);
    return cached;
  }
}

/**
 * Returns whether `a` is an older version than `b`. The resourceVersions of one resource are
 * increasing numbers (KEP-5504).
 */
const isOlder = (a: Stored<unknown>, b: Stored<unknown>): boolean =>
  Number(a.metadata.resourceVersion) < Number(b.metadata.resourceVersion);
