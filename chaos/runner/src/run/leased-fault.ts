import { type Clock, errorMessage, type Timer } from "@flotilla/base";
import type { ActiveFault, Fault } from "@flotilla/rpc/control";
import type { Control } from "./control.ts";

/** If this process dies, flotillad heals its faults after this time. */
const LEASE_MS = 10_000;
const RENEW_MS = 1000;

/** A fault that lasts until `release`, as long as this process runs. */
export class LeasedFault {
  private readonly control: Control;
  private readonly fault: Fault;
  private readonly owner: string;
  private readonly timer: Timer;
  private last: ActiveFault;
  /** The in-flight renewal. A concurrent one could inject the fault twice. */
  private renewing: Promise<void> | undefined;
  /**
   * The effect count of earlier injections, if flotillad restarted and the fault was reinjected.
   */
  private earlierHits = 0;
  /** Why the latest renewal failed; undefined if it worked. */
  private renewalError: string | undefined;
  private readonly stop = new AbortController();

  private constructor(
    control: Control,
    clock: Clock,
    fault: Fault,
    owner: string,
    first: ActiveFault,
  ) {
    this.control = control;
    this.fault = fault;
    this.owner = owner;
    this.last = first;
    // A failed renewal isn't fatal: flotillad may be restarting.
    this.timer = clock.setInterval(() => {
      this.renewing ??= this.renew()
        .then(() => {
          this.renewalError = undefined;
        })
        .catch((error) => {
          this.renewalError = errorMessage(error);
        })
        .finally(() => {
          this.renewing = undefined;
        });
    }, RENEW_MS);
  }

  static async begin(
    control: Control,
    clock: Clock,
    fault: Fault,
    owner: string,
  ): Promise<LeasedFault> {
    return new LeasedFault(
      control,
      clock,
      fault,
      owner,
      await control.inject(fault, owner, LEASE_MS),
    );
  }

  /** Returns the Unix time at which the fault began to take effect. */
  get sinceMs(): number {
    return this.last.sinceMs;
  }

  /**
   * Aborts if the fault is healed externally, as with `flotilla chaos stop`. It is then not
   * reinjected.
   */
  get stopped(): AbortSignal {
    return this.stop.signal;
  }

  get tookEffect(): boolean {
    return this.last.hits > 0;
  }

  get effect(): string {
    return this.last.effect;
  }

  /**
   * Heals the fault. Resolves to what it did. `lostBecause` is set if it had ended early and could
   * not be injected again.
   */
  async release(): Promise<{ effect: string; tookEffect: boolean; lostBecause?: string }> {
    this.timer.cancel();
    await this.renewing; // it may be injecting the fault again
    const healed = await this.control.heal(this.last.id);
    this.last = healed ?? this.last;
    const lost =
      !healed && this.renewalError !== undefined ? { lostBecause: this.renewalError } : {};
    return { effect: this.last.effect, tookEffect: this.earlierHits + this.last.hits > 0, ...lost };
  }

  private async renew(): Promise<void> {
    const renewed = await this.control.renew(this.last.id, LEASE_MS);
    if (renewed === "healed") {
      this.timer.cancel();
      this.stop.abort();
      return;
    }
    if (renewed !== "lost") {
      this.last = renewed;
      return;
    }
    this.earlierHits += this.last.hits;
    this.last = await this.control.inject(this.fault, this.owner, LEASE_MS);
  }
}
