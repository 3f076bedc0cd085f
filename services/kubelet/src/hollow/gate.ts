import type { Clock, Timer } from "@flotilla/base";

/** Holds back code while it is closed, and runs it in order when it opens. */
export class Gate {
  private held: Set<() => void> | undefined;

  get isOpen(): boolean {
    return this.held === undefined;
  }

  /**
   * Runs the code now, or when the gate opens.
   * @param code must not be waiting already
   */
  pass(code: () => void): void {
    if (this.held) {
      this.held.add(code);
    } else {
      code();
    }
  }

  /** Forgets code that is still waiting. */
  withdraw(code: () => void): void {
    this.held?.delete(code);
  }

  set(isOpen: boolean): void {
    if (isOpen === this.isOpen) return;
    const { held = [] } = this;
    this.held = isOpen ? undefined : new Set();
    for (const code of held) code();
  }
}

const MIN_COALESCED_MS = 5000;
const GRID_MS = 250;

/**
 * Extends a long delay to the next point of a grid. Lease renewals then leave in batches, which
 * need far fewer system calls and disk writes than single ones, here as well as in the API server
 * and etcd.
 */
function coalesced(clock: Clock, delayMs: number): number {
  if (delayMs < MIN_COALESCED_MS) return delayMs;
  const nowMs = clock.monotonic();
  return Math.ceil(Math.ceil((nowMs + delayMs) / GRID_MS) * GRID_MS - nowMs);
}

/**
 * A hollow node from power-on to power-off. Its code only runs when a timer fires or a response
 * arrives, and all of those go through `enter`. Holding them back therefore freezes the node like
 * SIGSTOP, and dropping them ends it like SIGKILL.
 */
export class Boot {
  /** The gate for the node's code. It is closed while the node is paused. */
  readonly cpu = new Gate();
  readonly clock: Clock;
  private readonly timers = new Set<Timer>();
  private readonly power = new AbortController();

  constructor(clock: Clock) {
    this.clock = {
      now: clock.now.bind(clock),
      monotonic: clock.monotonic.bind(clock),
      setTimeout: (code, delayMs) =>
        this.schedule(clock, "setTimeout", code, coalesced(clock, delayMs)),
      setInterval: (code, periodMs) => this.schedule(clock, "setInterval", code, periodMs),
    };
  }

  get exited(): AbortSignal {
    return this.power.signal;
  }

  /** Runs code on the node: later if it is paused, and never if it is off. */
  readonly enter = (code: () => void): void => {
    if (!this.exited.aborted) this.cpu.pass(code);
  };

  powerOff(): void {
    for (const timer of this.timers) timer.cancel();
    this.power.abort();
  }

  private schedule(
    clock: Clock,
    kind: "setTimeout" | "setInterval",
    code: () => void,
    delayMs: number,
  ): Timer {
    if (this.exited.aborted) return { cancel() {} };
    const run = () => {
      if (kind === "setTimeout") this.timers.delete(timer);
      code();
    };
    const timer = clock[kind](() => this.enter(run), delayMs);
    this.timers.add(timer);
    return {
      cancel: () => {
        timer.cancel();
        this.timers.delete(timer);
        this.cpu.withdraw(run);
      },
    };
  }
}
