import { errorMessage } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";

/** The revisions that prove the fault. */
export interface Revisions {
  /** The newest one in the store. */
  stored(): Promise<number>;
  /** The revision in the API server's cache, from which it answers clients that accept old data. */
  served(): Promise<number>;
}

/** Proves that an API server answers with old data while `holding` keeps the store's changes from it. */
export class StaleReads implements InjectedFault {
  private readonly holding: InjectedFault;
  private readonly revisions: Revisions;
  private last: Effect = { struck: 0, text: "nothing has changed in etcd yet" };

  constructor(holding: InjectedFault, revisions: Revisions) {
    this.holding = holding;
    this.revisions = revisions;
  }

  get since_ms(): number | undefined {
    return this.holding.since_ms;
  }

  strike(): Promise<void> {
    return this.holding.strike();
  }

  async effect(): Promise<Effect> {
    try {
      // In this order, a change between the two requests doesn't make a healthy server look old.
      const stored = await this.revisions.stored();
      const served = await this.revisions.served();
      if (served < stored) this.last = { struck: stored - served, text: `serving revision ${served}, and etcd is at ${stored}` };
    } catch (error) {
      // The server or etcd doesn't answer now. What was seen before still counts.
      if (this.last.struck === 0) return { struck: 0, text: `${this.last.text}; the revisions can't be read: ${errorMessage(error)}` };
    }
    return this.last;
  }

  heal(): Promise<void> {
    return this.holding.heal();
  }
}
