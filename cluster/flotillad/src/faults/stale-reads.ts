import { errorMessage } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";

/** The revisions that show whether reads are stale. */
export interface Revisions {
  /** Returns etcd's current revision. */
  stored(): Promise<number>;
  /**
   * Returns the revision of the API server's watch cache, which serves reads with
   * resourceVersion=0.
   */
  served(): Promise<number>;
}

/**
 * Verifies that an API server serves stale data while `watchStall` withholds etcd's watch events
 * from it.
 */
export class StaleReads implements InjectedFault {
  private readonly watchStall: InjectedFault;
  private readonly revisions: Revisions;
  private last: Effect = { hits: 0, text: "nothing has changed in etcd yet" };

  constructor(watchStall: InjectedFault, revisions: Revisions) {
    this.watchStall = watchStall;
    this.revisions = revisions;
  }

  get sinceMs(): number | undefined {
    return this.watchStall.sinceMs;
  }

  apply(): Promise<void> {
    return this.watchStall.apply();
  }

  async effect(): Promise<Effect> {
    try {
      // In this order, a write between the two requests can't make a healthy server look stale.
      const stored = await this.revisions.stored();
      const served = await this.revisions.served();
      if (served < stored) {
        this.last = {
          hits: stored - served,
          text: `serving revision ${served}, and etcd is at ${stored}`,
        };
      }
    } catch (error) {
      // The API server or etcd is unavailable. The last observation still counts.
      if (this.last.hits === 0) {
        return {
          hits: 0,
          text: `${this.last.text}; the revisions can't be read: ${errorMessage(error)}`,
        };
      }
    }
    return this.last;
  }

  heal(): Promise<void> {
    return this.watchStall.heal();
  }
}
