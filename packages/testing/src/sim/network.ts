import type { Random } from "@flotilla/base";
import { randomInt } from "@flotilla/base";

export interface NetworkFaults {
  /** The probabilities that a message is lost or duplicated, from 0 to 1. */
  loss: number;
  duplication: number;
  /**
   * The greatest number of steps that a message may take. With more than one step, messages may
   * overtake each other.
   */
  maxDelaySteps: number;
}

export const QUIET: NetworkFaults = { loss: 0, duplication: 0, maxDelaySteps: 1 };

interface InFlight<M> {
  readonly to: number;
  readonly message: M;
  readonly due: number;
}

/**
 * A simulated network that loses, duplicates, delays and reorders messages, and can be cut in one
 * or both directions. One seed determines everything, and time is measured in steps.
 */
export class SimNetwork<M> {
  faults: NetworkFaults = QUIET;
  private inFlight: InFlight<M>[] = [];
  private readonly cuts = new Set<string>();
  private readonly random: Random;
  private now = 0;

  constructor(random: Random) {
    this.random = random;
  }

  send(from: number, to: number, message: M): void {
    if (this.cuts.has(`${from}>${to}`) || this.random.next() < this.faults.loss) return;
    const copies = this.random.next() < this.faults.duplication ? 2 : 1;
    for (let i = 0; i < copies; i++) {
      this.inFlight.push({
        to,
        message,
        due: this.now + 1 + randomInt(this.random, this.faults.maxDelaySteps),
      });
    }
  }

  /**
   * Lets one step pass and returns the messages that arrive. The caller has to drop messages to
   * members that are down.
   */
  step(): { to: number; message: M }[] {
    this.now++;
    const arriving = this.inFlight.filter((m) => m.due <= this.now);
    this.inFlight = this.inFlight.filter((m) => m.due > this.now);
    return arriving;
  }

  /** Drops everything from `from` to `to`. The opposite direction is cut separately. */
  cut(from: number, to: number): void {
    this.cuts.add(`${from}>${to}`);
  }

  /** Cuts all connections between the two groups. */
  partition(a: readonly number[], b: readonly number[]): void {
    for (const x of a) {
      for (const y of b) {
        this.cut(x, y);
        this.cut(y, x);
      }
    }
  }

  heal(): void {
    this.cuts.clear();
  }
}
