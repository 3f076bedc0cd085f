import type { Clock } from "@flotilla/base";
import { CloudError, type CloudFault, type FaultDescription } from "@flotilla/cloud-api";

const MINUTE_MS = 60_000;

/** The active faults. They are not persisted, so they never outlive the process. */
export class Faults {
  private readonly clock: Clock;
  private readonly faults = new Map<string, CloudFault>();
  /** When the requests of the last minute were admitted, on the monotonic clock. */
  private admittedMs: number[] = [];

  constructor(clock: Clock) {
    this.clock = clock;
  }

  list = (): CloudFault[] => [...this.faults.values()];

  put(id: string, fault: FaultDescription): CloudFault {
    const { kind } = fault;
    if (kind === "throttled" && !(fault.requestsPerMinute >= 0)) {
      throw new CloudError("BadRequest", "requestsPerMinute must be 0 or more");
    }
    if (kind !== "throttled" && kind !== "stuck-detach") {
      throw new CloudError("BadRequest", `there is no fault "${kind}"`);
    }
    const stored = { ...fault, id, hits: this.faults.get(id)?.hits ?? 0 };
    this.faults.set(id, stored);
    return stored;
  }

  remove(id: string): void {
    if (!this.faults.delete(id)) throw new CloudError("NotFound", `there is no fault "${id}"`);
  }

  /**
   * Returns whether detaching this volume is blocked. Each blocked call counts as an effect of the
   * fault.
   */
  detachIsStuck(volume: string): boolean {
    const found = this.list().find(
      (fault) => fault.kind === "stuck-detach" && (fault.volume === "" || fault.volume === volume),
    );
    if (found) found.hits += 1;
    return found !== undefined;
  }

  /**
   * Counts a request. Returns the limit per minute if the request exceeds it, or undefined if it is
   * admitted.
   */
  throttle(): number | undefined {
    const throttles = this.list().filter((fault) => fault.kind === "throttled");
    if (throttles.length === 0) {
      this.admittedMs = [];
      return undefined;
    }
    const nowMs = this.clock.monotonic();
    this.admittedMs = this.admittedMs.filter((atMs) => nowMs - atMs < MINUTE_MS);
    const limit = Math.min(...throttles.map(({ requestsPerMinute }) => requestsPerMinute));
    if (this.admittedMs.length >= limit) {
      for (const fault of throttles) fault.hits += 1;
      return limit;
    }
    this.admittedMs.push(nowMs);
    return undefined;
  }
}
