import type { Clock, Random } from "@flotilla/base";
import { isCritical, type Pod } from "../pods/pod.ts";
import type { Slots } from "./slots.ts";

/**
 * The steps that keep a processor busy, the most urgent one first. "remove" takes a pod's network and containers away, which makes room
 * for others. Then come the steps of a pod's start: "finish" starts its containers, "begin" creates its sandbox, and "prepare" gets its
 * volumes and tokens. Pods that have begun are finished first, so that some run while others still wait. Critical pods, such as the
 * control plane's own, never wait.
 */
const ORDER = ["remove", "finish", "begin", "prepare"] as const;
export type Urgency = (typeof ORDER)[number] | "critical";

/** A step that takes longer gives its place to others, although it goes on. It may hang, or wait for a volume from elsewhere. */
const HOLD_MS_MAX = { remove: 30_000, finish: 30_000, begin: 30_000, prepare: 1_000 };
/**
 * A kubelet that gets no place for this time starts one container without. The holders may be frozen, and a machine that is busy with
 * other things must still make progress.
 */
const STARVED_MS = 30_000;
/**
 * A kubelet on which more pods than this wait for their start leaves one of the machine's places free. These pods need minutes anyway,
 * and users who run kubectl meanwhile get their answers in about two thirds of the time.
 */
const BACKLOG_THRESHOLD = 10;
/** The time between two looks for a free place. It is random, so that all kubelets have the same chance. */
const POLL_INTERVAL_MS_MIN = 5;
const POLL_INTERVAL_MS_MAX = 25;

/** Removals aren't given up, since the pod's remains have to go in any case. */
const NEVER = new AbortController().signal;

/** How containers are started: only some at the same time on this machine. */
export interface StartSettings {
  /** The folder with the places that all kubelets of the machine share. "" means that this kubelet has its own. */
  dir: string;
  count: number;
  /** How long the kubelet waits until one has started (upstream's --runtime-request-timeout). */
  limit_ms: number;
}

interface Waiting {
  urgency: Urgency;
  begin(release: () => void): void;
}

/**
 * Lets containers start, and their remains be removed, only as fast as the machine can bear. If hundreds started at the same moment, each
 * would get so little processor time that calls and probes time out, and what is repeated then is even more work.
 */
export class StartQueue {
  private readonly ports: { clock: Clock; random: Random; slots: Slots };
  private readonly waiting = new Set<Waiting>();
  private polling = false;
  private served_ms = 0;
  /** How long the kubelet waits until a container has started. A sandbox may take twice as long. */
  readonly limit_ms: number;

  constructor(ports: StartQueue["ports"], limit_ms: number) {
    this.ports = ports;
    this.limit_ms = limit_ms;
  }

  /** Waits for a place, and then removes something of a pod that has ended. Critical pods don't wait. */
  remove<T>(pod: Pod, work: () => Promise<T>): Promise<T> {
    return this.run(isCritical(pod) ? "critical" : "remove", NEVER, work);
  }

  /** Waits for a place, and then starts something. Rejects with the signal's reason if the signal aborts before. */
  async run<T>(urgency: Urgency, signal: AbortSignal, start: () => Promise<T>): Promise<T> {
    if (urgency === "critical") return start();
    const release = await this.acquire(urgency, signal);
    const limit = this.ports.clock.setTimeout(release, HOLD_MS_MAX[urgency]);
    try {
      return await start();
    } finally {
      limit.cancel();
      release();
    }
  }

  private acquire(urgency: Urgency, signal: AbortSignal): Promise<() => void> {
    return new Promise((resolve, reject) => {
      if (signal.aborted) return reject(signal.reason);
      const leave = () => {
        this.waiting.delete(each);
        reject(signal.reason);
      };
      const each: Waiting = {
        urgency,
        begin(release) {
          signal.removeEventListener("abort", leave);
          resolve(release);
        },
      };
      signal.addEventListener("abort", leave, { once: true });
      if (this.waiting.size === 0) this.served_ms = this.ports.clock.monotonic();
      this.waiting.add(each);
      if (!this.polling) this.dispatch();
    });
  }

  /** Gives free places to those who wait. If there are too few, it looks again a moment later. */
  private dispatch(): void {
    const { clock, random, slots } = this.ports;
    this.polling = false;
    for (let next = this.next(); next; next = this.next()) {
      const starved = clock.monotonic() - this.served_ms >= STARVED_MS;
      const slot = slots.tryTake(next.urgency !== "remove" && this.waiting.size > BACKLOG_THRESHOLD) ?? (starved ? () => {} : undefined);
      if (!slot) {
        this.polling = true;
        clock.setTimeout(() => this.dispatch(), POLL_INTERVAL_MS_MIN + random.next() * (POLL_INTERVAL_MS_MAX - POLL_INTERVAL_MS_MIN));
        return;
      }
      this.served_ms = clock.monotonic();
      this.waiting.delete(next);
      next.begin(once(slot));
    }
  }

  private next(): Waiting | undefined {
    for (const urgency of ORDER) for (const each of this.waiting) if (each.urgency === urgency) return each;
    return undefined;
  }
}

function once(run: () => void): () => void {
  let done = false;
  return () => {
    if (!done) run();
    done = true;
  };
}
