import type { RawNode } from "@flotilla/raft";
import { rpcError } from "../errors.ts";
import { REQUEST_TIMEOUT_MS } from "./proposals.ts";

type Callback = (error: Error | undefined) => void;

interface Waiting {
  readonly run: Callback;
  readonly deadlineMs: number;
}

/** etcd's readIndexRetryTime. */
const RETRY_MS = 500;

/**
 * Batches linearizable reads into rounds, with one ReadIndex each. Reads that arrive during a round
 * wait for the next one, because the read index of the in-flight round may predate them.
 */
export class Reads {
  private queue: Waiting[] = [];
  private round: { id: number; reads: Waiting[]; sentMs: number } | undefined;
  private confirmed: { index: number; reads: Waiting[] }[] = [];
  private next: number;

  constructor(boot: number) {
    this.next = boot * 2 ** 20;
  }

  request(nowMs: number, run: Callback): void {
    this.queue.push({ run, deadlineMs: nowMs + REQUEST_TIMEOUT_MS });
  }

  /**
   * Starts a round, or repeats the request of one that got no response. It keeps its id, so that
   * the late response of a slow leader still counts.
   */
  flush(node: RawNode, nowMs: number): void {
    const { round } = this;
    if (round && nowMs - round.sentMs >= RETRY_MS && node.readIndex(round.id)) round.sentMs = nowMs;

    if (this.queue.length === 0 || round) return;
    const id = ++this.next;
    if (!node.readIndex(id)) return;
    this.round = { id, reads: this.queue, sentMs: nowMs };
    this.queue = [];
  }

  /** Records that Raft has confirmed the read index of a round. */
  indexed(id: number, index: number): void {
    if (this.round?.id !== id) return;
    this.confirmed.push({ index, reads: this.round.reads });
    this.round = undefined;
  }

  /** Runs the reads that only need entries up to `index`, all of which are applied now. */
  release(index: number): void {
    while (this.confirmed.length > 0 && this.confirmed[0]!.index <= index) {
      for (const read of this.confirmed.shift()!.reads) read.run(undefined);
    }
  }

  /**
   * Fails the reads whose deadline has passed. Confirmed reads have a deadline too: a member that
   * was partitioned after the confirmation may never receive the entries that they wait for.
   */
  tick(nowMs: number): void {
    const late = this.listWaiting().filter((r) => r.deadlineMs <= nowMs);
    if (late.length === 0) return;
    const inTime = (reads: Waiting[]) => reads.filter((r) => r.deadlineMs > nowMs);
    this.confirmed = this.confirmed
      .map(({ index, reads }) => ({ index, reads: inTime(reads) }))
      .filter((c) => c.reads.length > 0);
    if (this.round) this.round.reads = inTime(this.round.reads);
    this.queue = inTime(this.queue);
    for (const r of late) r.run(rpcError("timeout"));
  }

  /** Retries the current round immediately, because the leader has changed. */
  restart(): void {
    if (!this.round) return;
    this.queue = [...this.round.reads, ...this.queue];
    this.round = undefined;
  }

  failAll(error: Error): void {
    const all = this.listWaiting();
    this.queue = [];
    this.round = undefined;
    this.confirmed = [];
    for (const r of all) r.run(error);
  }

  private listWaiting(): Waiting[] {
    return [...this.confirmed.flatMap((c) => c.reads), ...(this.round?.reads ?? []), ...this.queue];
  }
}
