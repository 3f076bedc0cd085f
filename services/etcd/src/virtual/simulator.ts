import { type Clock, type Random, seededRandom, type Timer } from "@flotilla/base";

const EPOCH_MS = Date.UTC(2025, 0, 1);

interface Event {
  readonly atUs: number;
  readonly order: number;
  run: (() => void) | undefined;
}

/** Runs pending microtasks after an event, before the next one. */
export type FlushMicrotasks = () => Promise<void>;

/**
 * Runs pending microtasks. A fixed number of rounds keeps the order of long promise chains
 * reproducible. etcd needs no more than these.
 */
const flushSomeMicrotasks: FlushMicrotasks = async () => {
  for (let i = 0; i < 6; i++) await undefined;
};

/**
 * Drains the microtask queue, however long the promise chains are. This takes several times as
 * long.
 */
export const flushAllMicrotasks: FlushMicrotasks = () =>
  new Promise((resolve) => void setImmediate(resolve));

/** How many of the last lines of the trace a failure shows. */
const TAIL_LINES = 60;

/**
 * Provides virtual time and randomness for the simulation. Events happen one at a time. Events with
 * the same timestamp happen in the order in which they were scheduled, so the seed determines the
 * whole run.
 */
export class Simulator {
  readonly random: Random;
  nowUs = 0;
  private order = 0;
  private readonly heap: Event[] = [];
  private readonly trace: string[] = [];
  /** A hash of the whole trace, in two halves of 32 bits. */
  private readonly digest: [number, number] = [0xdeadbeef, 0x41c6ce57];
  private readonly print: ((line: string) => void) | undefined;
  private readonly flushMicrotasks: FlushMicrotasks;
  /** The Unix time at which virtual time begins. */
  readonly epochMs: number;

  constructor(
    seed: number,
    print?: (line: string) => void,
    flushMicrotasks = flushSomeMicrotasks,
    epochMs = EPOCH_MS,
  ) {
    this.random = seededRandom(seed);
    this.print = print;
    this.flushMicrotasks = flushMicrotasks;
    this.epochMs = epochMs;
  }

  get nowMs(): number {
    return this.nowUs / 1000;
  }

  chance(probability: number): boolean {
    return this.random.next() < probability;
  }

  /** Returns a uniformly distributed number in [from, to). */
  between(from: number, to: number): number {
    return from + this.random.next() * (to - from);
  }

  pick<T>(list: readonly T[]): T {
    return list[Math.floor(this.random.next() * list.length)]!;
  }

  after(delayMs: number, run: () => void): Timer {
    const event: Event = {
      atUs: this.nowUs + Math.max(0, Math.round(delayMs * 1000)),
      order: this.order++,
      run,
    };
    this.push(event);
    return {
      cancel: () => {
        event.run = undefined;
      },
    };
  }

  /** Resolves after this much virtual time. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.after(delayMs, resolve));
  }

  /** Adds a line to the trace. */
  note(actor: string, what: string): void {
    const line = `${(this.nowUs / 1000).toFixed(3).padStart(10)} ${actor.padEnd(4)} ${what}`;
    this.digest[0] = mixHash(this.digest[0], line, 2654435761);
    this.digest[1] = mixHash(this.digest[1], line, 1597334677);
    this.trace.push(line);
    if (this.trace.length > 2 * TAIL_LINES) this.trace.splice(0, TAIL_LINES);
    this.print?.(line);
  }

  /** Returns the last lines of the trace. */
  get tail(): string {
    return this.trace.slice(-TAIL_LINES).join("\n");
  }

  /** Returns a hash of the whole trace, by which two runs can be compared. */
  fingerprint(): string {
    return this.digest.map((half) => half.toString(16).padStart(8, "0")).join("");
  }

  /** Lets this much virtual time pass. `after` is called after every event. */
  async run(durationMs: number, after: () => void): Promise<void> {
    const endUs = this.nowUs + durationMs * 1000;
    await this.flushMicrotasks();
    for (let next = this.heap[0], n = 1; next && next.atUs <= endUs; next = this.heap[0], n++) {
      this.pop();
      if (!next.run) continue;
      this.nowUs = next.atUs;
      next.run();
      await this.flushMicrotasks();
      // Lets real timers run from time to time, such as the test runner's timers.
      if (n % 4096 === 0) await new Promise<void>((resolve) => void setImmediate(resolve));
      after();
    }
    this.nowUs = endUs;
  }

  private push(event: Event): void {
    const { heap } = this;
    let i = heap.length;
    heap.push(event);
    while (i > 0) {
      const parent = (i - 1) >> 1;
      if (!before(event, heap[parent]!)) break;
      heap[i] = heap[parent]!;
      i = parent;
    }
    heap[i] = event;
  }

  private pop(): void {
    const { heap } = this;
    const last = heap.pop()!;
    if (heap.length === 0) return;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && before(heap[child + 1]!, heap[child]!)) child++;
      if (!before(heap[child]!, last)) break;
      heap[i] = heap[child]!;
      i = child;
    }
    heap[i] = last;
  }
}

/** Mixes a string into a hash. The hash only distinguishes runs, so it needn't be cryptographic. */
function mixHash(hash: number, text: string, factor: number): number {
  let h = hash;
  for (let at = 0; at < text.length; at++) h = Math.imul(h ^ text.charCodeAt(at), factor);
  return (h ^ (h >>> 15)) >>> 0;
}

const before = (a: Event, b: Event) => a.atUs < b.atUs || (a.atUs === b.atUs && a.order < b.order);

/** The drift and skew of a node's clock, relative to virtual time. */
export interface ClockFault {
  /** How many seconds the clock advances per second of virtual time. */
  readonly rate: number;
  /** How far the wall clock is ahead, in milliseconds. */
  readonly offsetMs: number;
}

/**
 * The shortest delay of a timer. Node's timers wait at least a millisecond. Without this, a
 * component that waits for a tiny remainder would spin forever.
 */
const MIN_TIMER_MS = 1;

/** The timer of a process that has exited. */
const NEVER: Timer = { cancel() {} };

/** A clock's source of time and timers. */
export type Timeline = Pick<Simulator, "nowMs" | "after" | "epochMs">;

/**
 * The clock of one process. It may run fast or slow, and its wall clock may jump. Its timers are
 * canceled when the process exits.
 */
export class SimulatorClock implements Clock {
  readonly isSimulated = true;
  private readonly simulator: Timeline;
  private readonly timers = new Set<Timer>();
  private fault: ClockFault = { rate: 1, offsetMs: 0 };
  /** The time at which the current rate began, in the time of this clock and in virtual time. */
  private baseMs: number;
  private baseSimulatedMs: number;
  private hasStopped = false;

  constructor(simulator: Timeline) {
    this.simulator = simulator;
    this.baseMs = this.baseSimulatedMs = simulator.nowMs;
  }

  now(): number {
    return Math.floor(this.simulator.epochMs + this.fault.offsetMs + this.monotonic());
  }

  monotonic(): number {
    return this.baseMs + (this.simulator.nowMs - this.baseSimulatedMs) * this.fault.rate;
  }

  drift(fault: ClockFault): void {
    this.baseMs = this.monotonic();
    this.baseSimulatedMs = this.simulator.nowMs;
    this.fault = fault;
  }

  setTimeout(fn: () => void, delayMs: number): Timer {
    if (this.hasStopped) return NEVER;
    const timer = this.simulator.after(Math.max(MIN_TIMER_MS, delayMs) / this.fault.rate, () => {
      this.timers.delete(timer);
      fn();
    });
    return this.track(timer);
  }

  setInterval(fn: () => void, periodMs: number): Timer {
    let timer: Timer;
    const schedule = () => {
      timer = this.setTimeout(() => {
        schedule();
        fn();
      }, periodMs);
    };
    schedule();
    return { cancel: () => timer.cancel() };
  }

  /** Cancels all timers, because the process has exited. Later timers never fire. */
  stop(): void {
    this.hasStopped = true;
    for (const timer of this.timers) timer.cancel();
    this.timers.clear();
  }

  private track(timer: Timer): Timer {
    this.timers.add(timer);
    return {
      cancel: () => {
        timer.cancel();
        this.timers.delete(timer);
      },
    };
  }
}
