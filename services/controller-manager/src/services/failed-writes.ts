import { isConflict, isNamespaceTerminating, isNotFound } from "@flotilla/api";

/**
 * Tells which failed writes deserve a warning event. Upstream's controllers report all of them, but
 * don't write while their cache lacks their own last write. These controllers try, so such a
 * failure isn't reported. A conflict with another writer, such as the next leader, is.
 */
export class FailedWrites {
  private readonly overwritten = new WeakSet<object>();

  /**
   * Remembers that a cached object is outdated.
   * @param cached the informer's object that a write has replaced or deleted
   */
  markOverwritten(cached: object): void {
    this.overwritten.add(cached);
  }

  /**
   * Returns whether a failed write should be reported.
   * @param cached the informer's object that the write was based on, unless it was a create
   */
  shouldReport(error: unknown, cached: object | undefined): boolean {
    if (isNamespaceTerminating(error)) return false;
    const isStale = cached !== undefined && this.overwritten.has(cached);
    return !(isStale && (isConflict(error) || isNotFound(error)));
  }
}
