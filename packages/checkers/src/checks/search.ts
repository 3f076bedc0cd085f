import { hasLength } from "@flotilla/base";
import type { Model, Operation } from "./operation.ts";
import { OperationSet } from "./visited.ts";

export type SearchResult<I, O> =
  | { readonly verdict: "linearizable"; readonly order: readonly Operation<I, O>[] }
  /**
   * `longest` is the end of the longest possible order, and `stuck` is the operation that would
   * have to follow it but cannot.
   */
  | {
      readonly verdict: "violation";
      readonly longest: readonly Operation<I, O>[];
      readonly stuck: Operation<I, O>;
    }
  /** The search hit its step limit, so it is unknown whether there is an order. */
  | { readonly verdict: "undecided" };

/** How many operations of an order a message shows. */
const SHOWN_OPERATIONS = 12;

interface Frame<S> {
  readonly op: number;
  readonly unknown: boolean;
  readonly before: S;
  /** Other states that may follow the operation and have not been tried yet. */
  readonly others: readonly S[];
  /** True if no other operation needs to be tried at this position. */
  readonly final: boolean;
}

/**
 * Searches for a linearization: an order of all operations that the model allows and in which a
 * precedes b if a returned before b was called.
 *
 * This is the backtracking search of Wing and Gong ("Testing and verifying concurrent objects",
 * 1993), with three optimizations:
 * - Visited configurations are memoized (Lowe, see `visited.ts`).
 * - A read that may come next and matches the state is applied greedily. If there is an order in
 *   which it comes later, there is also one in which it comes now.
 * - Indeterminate operations are tried only if no completed operation fits. They may also be
 *   omitted, since they may never have happened.
 *
 * @param maxSteps how many operations to try before giving up
 */
export function search<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  maxSteps: number,
): SearchResult<I, O> {
  return new Search(model, operations).run(maxSteps);
}

class Search<S, I, O> {
  private readonly model: Model<S, I, O>;
  private readonly known: readonly Operation<I, O>[];
  private readonly unknown: readonly Operation<I, O>[];
  private readonly list: EventList;
  private readonly doneKnown: OperationSet;
  private readonly doneUnknown: OperationSet;
  private readonly visited = new Set<string>();
  private readonly stack: Frame<S>[] = [];
  private state: S;
  private left: number;

  constructor(model: Model<S, I, O>, operations: readonly Operation<I, O>[]) {
    this.model = model;
    this.known = operations.filter((o) => o.output !== undefined);
    this.unknown = operations.filter((o) => o.output === undefined).sort((a, b) => a.call - b.call);
    this.list = new EventList(this.known);
    this.doneKnown = new OperationSet(this.known.length);
    this.doneUnknown = new OperationSet(this.unknown.length);
    this.state = model.init();
    this.left = this.known.length;
  }

  run(maxSteps: number): SearchResult<I, O> {
    let longest: Operation<I, O>[] = [];
    let depth = -1;
    let stuck = this.known[0]!;
    // Where the search of the current configuration resumes.
    let at: Cursor = { unknown: false, node: this.list.first };

    for (let steps = 0; this.left > 0;) {
      if (this.applyReadOnly(at)) {
        at = { unknown: false, node: this.list.first };
        continue;
      }

      const candidate = this.candidate(at);
      if (candidate) {
        if (++steps > maxSteps) return { verdict: "undecided" };
        if (this.tryTo(candidate.op, candidate.unknown)) {
          at = { unknown: false, node: this.list.first };
        } else {
          at = candidate.next;
        }
        continue;
      }

      if (this.stack.length > depth) {
        depth = this.stack.length;
        longest = this.order(-SHOWN_OPERATIONS);
        stuck = this.known[this.list.firstReturn()]!;
      }

      const back = this.backtrack();
      if (!back) return { verdict: "violation", longest, stuck };
      at = back;
    }

    return { verdict: "linearizable", order: this.order() };
  }

  /**
   * Applies one operation that may come next and doesn't change the state. Returns false if there
   * is none.
   */
  private applyReadOnly(at: Cursor): boolean {
    if (at.unknown || at.node !== this.list.first) return false;
    const stateKey = this.model.key(this.state);
    for (let node = at.node; this.list.isCall(node); node = this.list.after(node)) {
      const op = node >> 1;
      const { input, output } = this.known[op]!;
      if (!this.model.isRead(input, output!)) continue;
      const states = this.model.step(this.state, input, output);
      if (
        !hasLength(states, 1) ||
        (states[0] !== this.state && this.model.key(states[0]) !== stateKey)
      ) {
        continue;
      }
      this.doneKnown.add(op);
      this.stack.push({ op, unknown: false, before: this.state, others: [], final: true });
      this.list.lift(op);
      this.left--;
      return true;
    }
    return false;
  }

  /** Returns the next candidate, starting at `at`. Completed operations come first. */
  private candidate(at: Cursor): { op: number; unknown: boolean; next: Cursor } | undefined {
    if (!at.unknown) {
      if (this.list.isCall(at.node)) {
        return {
          op: at.node >> 1,
          unknown: false,
          next: { unknown: false, node: this.list.after(at.node) },
        };
      }
      return this.candidate({ unknown: true, index: 0 });
    }
    // An operation that was called after the earliest pending return must be ordered after that
    // operation.
    const before = this.known[this.list.firstReturn()]!.return;
    for (let i = at.index; i < this.unknown.length && this.unknown[i]!.call <= before; i++) {
      if (!this.doneUnknown.has(i)) {
        return { op: i, unknown: true, next: { unknown: true, index: i + 1 } };
      }
    }
    return undefined;
  }

  /**
   * Applies an operation. Returns false if the model doesn't allow it or the resulting
   * configuration was tried before.
   */
  private tryTo(op: number, unknown: boolean): boolean {
    const { input, output } = this.operation(op, unknown);
    let states = this.model.step(this.state, input, output);
    if (unknown) {
      // If the operation has no effect, it can be left out instead.
      const same = this.model.key(this.state);
      states = states.filter((s) => this.model.key(s) !== same);
    }
    return this.enter(op, unknown, this.state, states);
  }

  private enter(op: number, unknown: boolean, before: S, states: readonly S[]): boolean {
    const set = unknown ? this.doneUnknown : this.doneKnown;
    set.add(op);
    const sets = `${this.doneKnown.key}|${this.doneUnknown.key}|`;
    for (const [i, state] of states.entries()) {
      const key = sets + this.model.key(state);
      if (this.visited.has(key)) continue;
      this.visited.add(key);
      this.stack.push({ op, unknown, before, others: states.slice(i + 1), final: false });
      this.state = state;
      if (!unknown) {
        this.list.lift(op);
        this.left--;
      }
      return true;
    }
    set.remove(op);
    return false;
  }

  /**
   * Undoes the last operation and returns the position at which to continue, or undefined if
   * everything has been tried.
   */
  private backtrack(): Cursor | undefined {
    let frame: Frame<S> | undefined;
    do {
      frame = this.stack.pop();
      if (!frame) return undefined;
      this.state = frame.before;
      (frame.unknown ? this.doneUnknown : this.doneKnown).remove(frame.op);
      if (frame.unknown) continue;
      this.list.unlift(frame.op);
      this.left++;
    } while (frame.final);
    const { op, unknown, before, others } = frame;
    if (others.length > 0 && this.enter(op, unknown, before, others)) {
      return { unknown: false, node: this.list.first };
    }
    return unknown
      ? { unknown: true, index: op + 1 }
      : { unknown: false, node: this.list.after(op * 2) };
  }

  private operation(index: number, unknown: boolean): Operation<I, O> {
    return (unknown ? this.unknown : this.known)[index]!;
  }

  private order(from = 0): Operation<I, O>[] {
    return this.stack.slice(from).map(({ op, unknown }) => this.operation(op, unknown));
  }
}

/**
 * A position in the search: a call in the event list, or the index of an indeterminate operation.
 */
type Cursor =
  | { readonly unknown: false; readonly node: number }
  | { readonly unknown: true; readonly index: number };

/**
 * All calls and returns, sorted by time. The list is doubly linked, so that removing an operation
 * and putting it back takes constant time (Lowe, §2). Node 2i is the call of operation i, and node
 * 2i + 1 is its return.
 */
class EventList {
  private readonly next: Int32Array;
  private readonly prev: Int32Array;
  private readonly head: number;

  constructor(operations: readonly Operation<unknown, unknown>[]) {
    const nodes = operations.flatMap((o, i) => [
      { node: i * 2, time: o.call },
      { node: i * 2 + 1, time: o.return },
    ]);
    // If a call and a return have the same time, the call comes first, because it is unknown which
    // of them happened earlier.
    nodes.sort((a, b) => a.time - b.time || (a.node & 1) - (b.node & 1));
    this.head = operations.length * 2;
    this.next = new Int32Array(this.head + 1);
    this.prev = new Int32Array(this.head + 1);
    let last = this.head;
    for (const { node } of nodes) {
      this.next[last] = node;
      this.prev[node] = last;
      last = node;
    }
    this.next[last] = this.head;
    this.prev[this.head] = last;
  }

  get first(): number {
    return this.after(this.head);
  }

  after(node: number): number {
    return this.next[node]!;
  }

  private before(node: number): number {
    return this.prev[node]!;
  }

  isCall(node: number): boolean {
    return node !== this.head && (node & 1) === 0;
  }

  /** Returns the unapplied operation that returned first. */
  firstReturn(): number {
    let node = this.first;
    while ((node & 1) === 0) node = this.after(node);
    return node >> 1;
  }

  lift(op: number): void {
    for (const node of [op * 2, op * 2 + 1]) {
      this.next[this.before(node)] = this.after(node);
      this.prev[this.after(node)] = this.before(node);
    }
  }

  unlift(op: number): void {
    for (const node of [op * 2 + 1, op * 2]) {
      this.next[this.before(node)] = node;
      this.prev[this.after(node)] = node;
    }
  }
}
