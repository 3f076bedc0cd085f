import type { RawNode } from "@flotilla/raft";
import { type CommandKind, encodeCommand } from "../codec/command.ts";
import { rpcError } from "../errors.ts";
import type { ConfEntry, Result } from "./state-machine.ts";

/**
 * The longest time that a client waits for a proposal: five seconds and two election timeouts, as
 * in etcd.
 */
export const REQUEST_TIMEOUT_MS = 7000;
const MAX_WAITING = 20_000;

/** The call that waits for a proposal. Once it is canceled, the proposal is no longer sent. */
export interface Caller {
  readonly canceled: boolean;
}

export interface Pending {
  readonly sequence: number;
  readonly kind: "normal" | "conf";
  readonly data: Buffer;
  readonly decoded: unknown;
  readonly deadlineMs: number;
  /** The term in which the proposal was handed to Raft. */
  sentTerm: number;
  /**
   * The only term in which the proposal may be appended, and only by this member as its leader.
   * Otherwise it fails.
   */
  readonly onlyTerm?: number | undefined;
  readonly caller?: Caller | undefined;
  readonly done: (result: Result | Error) => void;
}

/**
 * Tracks each proposal from the client's call until its entry is applied. New proposals are batched
 * into one Raft proposal per loop iteration. Invariants:
 * 1. Until it completes, each proposal is either in `queue` (not proposed yet) or in `waiting`
 *    (proposed).
 * 2. A proposal is retried only if its first copy can never be applied. Only the leader of term t
 *    can append a copy that was sent in term t. So once an entry of a later term has been applied,
 *    copies that weren't applied before it never will be (Log Matching). If a snapshot has replaced
 *    entries, it is unknown whether they included the copy, so it isn't retried.
 */
export class Proposals {
  private queue: Pending[] = [];
  private readonly waiting = new Map<number, Pending>();
  private readonly self: number;
  private next: number;

  /**
   * Creates an empty tracker for the proposals of the member `self`.
   * @param boot differs on each start of the member, so that entries of an earlier run aren't
   *   mistaken for new ones
   */
  constructor(self: number, boot: number) {
    this.self = self;
    this.next = boot * 2 ** 32;
  }

  /** How many proposals have failed. */
  failed = 0;

  get size(): number {
    return this.queue.length + this.waiting.size;
  }

  /** Returns whether proposals are waiting to be handed to Raft. */
  get queued(): boolean {
    return this.queue.length > 0;
  }

  submit(
    kind: CommandKind,
    payload: Buffer,
    decoded: unknown,
    nowMs: number,
    done: (result: Result | Error) => void,
    { onlyTerm, caller }: Pick<Pending, "onlyTerm" | "caller"> = {},
  ): void {
    if (this.size >= MAX_WAITING) return done(rpcError("tooManyRequests"));
    const sequence = ++this.next;
    const data = encodeCommand(kind, this.self, sequence, payload);
    this.queue.push({
      sequence,
      kind: "normal",
      data,
      decoded,
      deadlineMs: nowMs + REQUEST_TIMEOUT_MS,
      sentTerm: 0,
      onlyTerm,
      caller,
      done,
    });
  }

  submitConf(
    entry: Omit<ConfEntry, "origin" | "sequence">,
    nowMs: number,
    done: (result: Result | Error) => void,
  ): void {
    const sequence = ++this.next;
    const data = Buffer.from(
      JSON.stringify({ ...entry, origin: this.self, sequence } satisfies ConfEntry),
    );
    this.queue.push({
      sequence,
      kind: "conf",
      data,
      decoded: undefined,
      deadlineMs: nowMs + REQUEST_TIMEOUT_MS,
      sentTerm: 0,
      done,
    });
  }

  /**
   * Passes all queued proposals to Raft. Those that Raft drops stay queued for the next iteration.
   */
  flush(node: RawNode): void {
    if (this.queue.length === 0) return;
    const kept: Pending[] = [];
    const { role, term } = node;
    const mayBeSent = (p: Pending) =>
      p.onlyTerm === undefined || (role === "leader" && term === p.onlyTerm);
    for (const p of this.takeQueued((p) => !mayBeSent(p))) p.done(rpcError("notLeader"));
    for (const p of this.takeQueued((p) => p.caller?.canceled === true)) {
      this.fail(p, rpcError("notProposed"));
    }

    const normal = this.queue.filter((p) => p.kind === "normal");
    this.send(node, normal, kept);
    for (const p of this.queue) if (p.kind === "conf") this.send(node, [p], kept);
    this.queue = kept;
  }

  /**
   * Returns the proposal whose entry has just been applied, or undefined if no client waits for it
   * any more.
   */
  take(sequence: number): Pending | undefined {
    const pending = this.waiting.get(sequence);
    if (pending) this.waiting.delete(sequence);
    return pending;
  }

  /**
   * Requeues the unapplied proposals of terms before `term`, which are lost. Call it when the first
   * entry of `term` is applied.
   */
  termStarted(term: number): void {
    for (const p of this.waiting.values()) {
      if (p.sentTerm >= term) continue;
      this.waiting.delete(p.sequence);
      this.queue.push(p);
    }
  }

  /**
   * Fails the proposals that were sent up to `term`, after a snapshot has replaced those entries.
   * The snapshot may or may not contain them, so they aren't retried, and their clients get an
   * indeterminate error.
   */
  snapshotInstalled(term: number): void {
    for (const p of this.waiting.values()) {
      if (p.sentTerm > term) continue;
      this.waiting.delete(p.sequence);
      p.done(rpcError("timeoutLeaderFail"));
    }
  }

  /**
   * Fails the proposals whose deadline has passed.
   * @param explain returns the error for a proposal that was submitted at `startMs`, and sent
   */
  expire(nowMs: number, explain: (startMs: number) => Error): void {
    for (const p of this.takeQueued((p) => p.deadlineMs <= nowMs)) {
      this.fail(p, rpcError(p.kind === "normal" ? "notProposed" : "timeout"));
    }
    // They aren't sorted by age: a requeued proposal comes after newer ones.
    for (const p of this.waiting.values()) {
      if (p.deadlineMs > nowMs) continue;
      this.waiting.delete(p.sequence);
      this.fail(p, explain(p.deadlineMs - REQUEST_TIMEOUT_MS));
    }
  }

  failAll(error: Error): void {
    const all = [...this.queue, ...this.waiting.values()];
    this.queue = [];
    this.waiting.clear();
    for (const p of all) this.fail(p, error);
  }

  /**
   * Takes proposals out of the queue, so that they can fail. Their callbacks may submit new
   * proposals, so the queue must be complete before the first callback runs.
   */
  private takeQueued(isSelected: (p: Pending) => boolean): Pending[] {
    const taken = this.queue.filter(isSelected);
    if (taken.length > 0) this.queue = this.queue.filter((p) => !isSelected(p));
    return taken;
  }

  private fail(p: Pending, error: Error): void {
    this.failed++;
    p.done(error);
  }

  private send(node: RawNode, list: Pending[], kept: Pending[]): void {
    if (list.length === 0) return;
    const outcome = node.propose(list);
    if (outcome !== "appended" && outcome !== "forwarded") {
      kept.push(...list);
      return;
    }
    for (const p of list) {
      p.sentTerm = node.term;
      this.waiting.set(p.sequence, p);
    }
  }
}
