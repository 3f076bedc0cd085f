import { type Random, randomInt } from "@flotilla/base";

/**
 * A simulated disk. After a crash it still has everything that was synced, and a random part of the
 * rest: unsynced writes survive in order, up to a random point.
 */
export class SimDisk<W> {
  private readonly written: W[] = [];
  private readonly waiting: { write: W; done: () => void }[] = [];
  /**
   * The running sync: how many of the waiting writes it covers, and how many steps it still takes.
   */
  private sync: { count: number; leftSteps: number } | undefined;
  private readonly random: Random;
  /** The greatest number of steps that a sync may take. */
  maxSyncSteps = 1;

  constructor(random: Random) {
    this.random = random;
  }

  /** Queues a write. `done` is called when this write and all earlier ones are durable. */
  write(write: W, done: () => void): void {
    this.waiting.push({ write, done });
  }

  /**
   * Lets one step of time pass. A sync covers all writes that are waiting when it begins (group
   * commit).
   */
  step(): void {
    if (this.waiting.length === 0) return;
    this.sync ??= {
      count: this.waiting.length,
      leftSteps: 1 + randomInt(this.random, this.maxSyncSteps),
    };
    if (--this.sync.leftSteps > 0) return;
    const synced = this.waiting.splice(0, this.sync.count);
    this.sync = undefined;
    for (const { write } of synced) this.written.push(write);
    for (const { done } of synced) done();
  }

  /**
   * Simulates a crash. A random part of the unsynced writes is lost, and no `done` is called for
   * them.
   */
  crash(): void {
    const survivors = randomInt(this.random, this.waiting.length + 1);
    for (const { write } of this.waiting.slice(0, survivors)) this.written.push(write);
    this.waiting.length = 0;
    this.sync = undefined;
  }

  /** Returns all writes that have survived, with the oldest first. */
  contents(): readonly W[] {
    return this.written;
  }
}
