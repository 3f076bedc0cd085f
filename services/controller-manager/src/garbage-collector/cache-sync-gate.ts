import { type Clock, sleep } from "@flotilla/base";

/** Upstream's collector also waits this long for the first list of each kind. */
const SYNC_TIMEOUT_MS = 30_000;

/**
 * Blocks the garbage collector until the informers of all kinds have synced. Before that it doesn't
 * know all dependents of an owner. If it finalized an owner that was deleted with the policy
 * "Orphan", it would later delete the dependents that it had missed. Some kinds can't be listed,
 * such as custom resources whose conversion webhook is down, so there is a timeout.
 */
export class CacheSyncGate {
  private readonly clock: Clock;
  private readonly missing = new Set<Promise<void>>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Holds the gate until a list has completed or timed out.
   * @param signal aborts when this list is no longer needed
   */
  expect(listed: Promise<void>, signal: AbortSignal): void {
    const settled = Promise.race([listed, sleep(this.clock, SYNC_TIMEOUT_MS, signal)]).then(
      () => void this.missing.delete(settled),
    );
    this.missing.add(settled);
  }

  async complete(): Promise<void> {
    while (this.missing.size > 0) await Promise.all(this.missing);
  }
}
