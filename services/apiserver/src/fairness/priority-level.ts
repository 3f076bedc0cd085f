import type { Clock } from "@flotilla/base";
import type { Call } from "../request/call.ts";
import { RetryAfter } from "./retry-after.ts";
import { Demand, type SeatBounds } from "./seats.ts";
import { deal } from "./shuffle-shard.ts";
import type { Work } from "./work-estimator.ts";

/** Why a request was rejected. The values are the same as in upstream's metrics. */
export type Rejection = "queue-full" | "concurrency-limit" | "time-out" | "cancelled";

export interface LevelLimits extends SeatBounds {
  /**
   * If this is undefined, the level has no queues, and a request that finds no free seat is
   * rejected immediately.
   */
  queuing: { queues: number; handSize: number; queueLengthMax: number } | undefined;
}

export interface Waiting {
  seats: number;
  work: Work;
  queue: Queue;
  /** The level's virtual time at the request's arrival. */
  arrivedAt: number;
  /** Reported by the debug endpoints, like the three fields below. */
  call: Pick<Call, "info" | "user">;
  schema: string;
  distinguisher: string;
  arrivedMs: number;
  /** Starts the request. Its seats are already counted. */
  start(done: Done): void;
}

/**
 * Frees the seats of a finished request.
 * @param seconds how long it ran
 */
export type Done = (seconds: number) => void;

export interface Queue {
  readonly index: number;
  waiting: Waiting[];
  running: number;
  seatsRunning: number;
  /**
   * Virtual time, in seat-seconds, at which the queue's next request
   * may start. It grows with the seats and time that the queue uses.
   */
  nextStart: number;
}

/**
 * The estimated duration of a request. It is corrected by the actual duration when the request
 * finishes.
 */
const ESTIMATE_SECONDS = 0.003;
/** One request takes at most this fraction of its level's nominal seats. */
const MAX_SEATS_FRACTION = 0.15;

/**
 * PriorityLevel owns the queues of one level and counts its seats. FlowController decides how many
 * it has. Queues are served by fair queuing: the next request is the one that would finish first if
 * all queues had shared the seats equally. A request is only charged for its time when it ends. So
 * while wide requests hang, the next of their queue stays first, and holds up all others.
 * 1. A queue's requests start in the order of their arrival.
 * 2. `seatsRunning` counts the running requests of all queues, and those that never waited in a
 *    queue.
 * 3. `queues` holds only queues with waiting or running requests, since a level may have ten
 *    million queues. If a new configuration has fewer queues, requests in the removed ones are
 *    still served.
 */
export class PriorityLevel {
  readonly name: string;
  limits: LevelLimits;
  /** The seats that the level has until the next adjustment. */
  currentLimit: number;
  readonly demand: Demand;
  readonly retryAfter = new RetryAfter();
  /** Whether the level's configuration was deleted. The level is removed once it has drained. */
  quiescing = false;
  seatsRunning = 0;
  running = 0;
  waitingCount = 0;
  dispatched = 0;
  readonly rejected = new Map<Rejection, number>();
  readonly queues = new Map<number, Queue>();
  private seatsWaiting = 0;
  /** The seat-seconds that each queue would have got by `syncedMs`, with equal shares. */
  private virtualTime = 0;
  private syncedMs: number;
  private readonly clock: Clock;

  constructor(name: string, limits: LevelLimits, clock: Clock) {
    this.clock = clock;
    this.syncedMs = clock.monotonic();
    this.name = name;
    this.limits = limits;
    this.currentLimit = limits.nominal;
    this.demand = new Demand(this.syncedMs);
  }

  /** Returns the most seats that one request may take, so that each queue of a hand can run one. */
  get maxSeats(): number {
    const { nominal, queuing } = this.limits;
    if (!queuing) return Number.POSITIVE_INFINITY;
    const perQueue = Math.floor(nominal / queuing.handSize);
    return Math.max(1, Math.min(Math.ceil(nominal * MAX_SEATS_FRACTION), perQueue));
  }

  /** Returns whether seats are free. A request that needs more than there are runs alone. */
  hasRoomFor(seats: number): boolean {
    return (
      this.limits.isExempt || this.running === 0 || this.seatsRunning + seats <= this.currentLimit
    );
  }

  get idle(): boolean {
    return this.running + this.waitingCount === 0;
  }

  /**
   * Applies a new configuration. Waiting requests stay in their queues, and new ones use the new
   * queues.
   */
  configure(limits: LevelLimits): void {
    this.limits = limits;
    this.quiescing = false;
  }

  /** Returns the least loaded queue of the flow's hand, or undefined if the level has no queues. */
  chooseQueue(flow: string): Queue | undefined {
    const { queuing } = this.limits;
    if (!queuing) return undefined;
    this.advanceTime();

    let best = -1;
    let minLoad = Number.POSITIVE_INFINITY;
    for (const index of deal(flow, queuing.queues, queuing.handSize)) {
      const queue = this.queues.get(index);
      const load = queue
        ? queue.seatsRunning + queue.waiting.reduce((sum, { seats }) => sum + seats, 0)
        : 0;
      if (load < minLoad) [best, minLoad] = [index, load];
    }
    return (
      this.queues.get(best) ?? {
        index: best,
        waiting: [],
        running: 0,
        seatsRunning: 0,
        nextStart: this.virtualTime,
      }
    );
  }

  isFull(queue: Queue): boolean {
    return queue.waiting.length >= (this.limits.queuing?.queueLengthMax ?? 0);
  }

  /** Puts a request at the end of its queue. */
  wait(request: Omit<Waiting, "arrivedAt">): Waiting {
    const waiting = { ...request, arrivedAt: this.advanceTime() };
    const { queue } = waiting;
    this.queues.set(queue.index, queue);
    queue.waiting.push(waiting);
    this.waitingCount++;
    this.seatsWaiting += waiting.seats;
    dropCredit(queue);
    return waiting;
  }

  /** Takes a request out of its queue. Returns false if it isn't waiting any more. */
  leave(waiting: Waiting): boolean {
    const { queue } = waiting;
    const index = queue.waiting.indexOf(waiting);
    if (index < 0) return false;

    this.advanceTime();
    queue.waiting.splice(index, 1);
    this.waitingCount--;
    this.seatsWaiting -= waiting.seats;
    this.forgetIdle(queue);
    return true;
  }

  /** Returns the request that is served next. */
  get next(): Waiting | undefined {
    if (this.waitingCount === 0) return undefined;
    let best: { waiting: Waiting; finish: number } | undefined;
    for (const queue of this.queues.values()) {
      const [waiting] = queue.waiting;
      if (!waiting) continue;
      const finish = queue.nextStart + waiting.seats * ESTIMATE_SECONDS;
      if (!best || finish < best.finish) best = { waiting, finish };
    }
    return best?.waiting;
  }

  /** Takes seats for a request, which starts now. The result frees them again. */
  begin(seats: number, queue: Queue | undefined): Done {
    this.advanceTime();
    this.seatsRunning += seats;
    this.running++;
    this.dispatched++;
    if (queue) {
      // The queue moves to the end of the map. So if queues have used the same, the one that was
      // served longest ago is next.
      this.queues.delete(queue.index);
      this.queues.set(queue.index, queue);
      queue.running++;
      queue.seatsRunning += seats;
      queue.nextStart += seats * ESTIMATE_SECONDS;
      dropCredit(queue);
    }

    return (seconds) => {
      this.advanceTime();
      this.seatsRunning -= seats;
      this.running--;
      if (!queue) return;
      queue.running--;
      queue.seatsRunning -= seats;
      queue.nextStart += seats * (seconds - ESTIMATE_SECONDS);
      dropCredit(queue);
      this.forgetIdle(queue);
    };
  }

  reject(reason: Rejection): void {
    this.rejected.set(reason, (this.rejected.get(reason) ?? 0) + 1);
  }

  /** Brings the virtual time up to date. This must precede each change of the queues. */
  private advanceTime(): number {
    const nowMs = this.clock.monotonic();
    if (this.queues.size > 0) {
      const seats = Math.min(this.seatsRunning + this.seatsWaiting, this.currentLimit);
      this.virtualTime += (seats * (nowMs - this.syncedMs)) / 1000 / this.queues.size;
    }
    this.syncedMs = nowMs;
    return this.virtualTime;
  }

  private forgetIdle(queue: Queue): void {
    if (queue.waiting.length + queue.running === 0 && this.queues.get(queue.index) === queue) {
      this.queues.delete(queue.index);
    }
  }
}

/** Keeps a queue from saving up its share, by not letting a request start before its arrival. */
function dropCredit(queue: Queue): void {
  queue.nextStart = Math.max(queue.nextStart, queue.waiting[0]?.arrivedAt ?? 0);
}
