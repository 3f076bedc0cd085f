import type { Entry, NodeId } from "../message.ts";
import type { RawNode } from "../raw-node.ts";

/** Thrown when a property of Raft is violated (paper, figure 3, or dissertation §6.4). */
export class ViolationError extends Error {
  override name = "ViolationError";
}

/** A member as the checker sees it. It has no node while it is down. */
export interface Observed {
  readonly id: NodeId;
  readonly node: Pick<RawNode, "role" | "term" | "log"> | undefined;
}

/** What the checker has already seen of a node: the term of each entry and the commit index. */
interface View {
  terms: number[];
  committed: number;
}

/** Checks Raft's safety properties from outside the cluster, incrementally after every step. */
export class Checker {
  /** The leader of each term. */
  private readonly leaders = new Map<number, NodeId>();
  /** Every entry that was ever in a log, by index and term. */
  private readonly written = new Map<string, { entry: Entry; prevTerm: number | undefined }>();
  /** The committed entry at each index, with the term in which it was committed. */
  private readonly history = new Map<number, { entry: Entry; term: number }>();
  private readonly views = new WeakMap<object, View>();
  /**
   * The highest index that any member has committed. Everything up to here may have been
   * acknowledged to clients.
   */
  acknowledged = 0;

  /**
   * Checks the members' state against the properties of Raft. Must be called after every step.
   * @throws ViolationError
   */
  observe(members: readonly Observed[]): void {
    for (const m of members) {
      if (!m.node) continue;
      let view = this.views.get(m.node);
      if (!view) {
        view = { terms: [], committed: 0 };
        this.views.set(m.node, view);
      }
      const { log } = m.node;
      if (
        view.terms.length !== log.lastIndex + 1 ||
        view.terms[log.lastIndex] !== log.termAt(log.lastIndex)
      ) {
        this.observeLog(m.id, m.node, view);
      }
      if (view.committed !== log.committed) this.observeCommit(m.id, m.node, view);
    }
    for (const m of members) if (m.node?.role === "leader") this.observeLeader(m.id, m.node);
  }

  /**
   * Checks that a read shows everything that was acknowledged before it began.
   * @throws Violation
   */
  read(id: NodeId, index: number, acknowledgedBefore: number): void {
    if (index < acknowledgedBefore) {
      throw new ViolationError(
        `stale read: member ${id} would read at ${index}, ${acknowledgedBefore} was acknowledged before`,
      );
    }
  }

  /**
   * Checks "log matching": in all logs, an index and a term identify the same entry, with the same
   * entry before it. By induction, two logs that agree at one entry agree up to there.
   */
  private observeLog(id: NodeId, { log }: NonNullable<Observed["node"]>, view: View): void {
    for (let i = log.lastIndex; i > log.offset && view.terms[i] !== log.termAt(i); i--) {
      const entry = log.slice(i, 0)[0]!;
      const prevTerm = log.termAt(i - 1);
      view.terms[i] = entry.term;
      if (prevTerm !== undefined && prevTerm > entry.term) {
        throw new ViolationError(`log matching: terms fall at ${i} in the log of ${id}`);
      }
      const key = `${i}/${entry.term}`;
      const known = this.written.get(key);
      if (!known) {
        this.written.set(key, { entry, prevTerm });
      } else if (known.prevTerm !== prevTerm || !same(known.entry, entry)) {
        throw new ViolationError(
          `log matching: ${id} has another entry ${key}, or another one before it`,
        );
      }
    }
    view.terms.length = log.lastIndex + 1;
  }

  /**
   * Checks "state machine safety": no two members ever commit different entries at the same index.
   */
  private observeCommit(
    id: NodeId,
    { term, log }: NonNullable<Observed["node"]>,
    view: View,
  ): void {
    for (let i = Math.max(view.committed, log.offset) + 1; i <= log.committed; i++) {
      const entry = log.slice(i, 0)[0]!;
      const known = this.history.get(i);
      if (!known) {
        this.history.set(i, { entry, term });
      } else if (!same(known.entry, entry)) {
        throw new ViolationError(
          `state machine safety: member ${id} commits another entry at ${i}`,
        );
      }
    }
    view.committed = log.committed;
    this.acknowledged = Math.max(this.acknowledged, log.committed);
  }

  /**
   * Checks "election safety", which means one leader per term, and "leader completeness", which
   * means that every committed entry is in the logs of the leaders of all later terms. The leader
   * of an earlier term may lack it: a member that was partitioned can win an old election when
   * others have long committed more.
   */
  private observeLeader(id: NodeId, { term, log }: NonNullable<Observed["node"]>): void {
    const known = this.leaders.get(term);
    if (known === id) return;
    if (known !== undefined) {
      throw new ViolationError(`election safety: ${known} and ${id} both lead term ${term}`);
    }
    this.leaders.set(term, id);
    for (const [index, committed] of this.history) {
      if (
        committed.term < term &&
        index > log.offset &&
        log.termAt(index) !== committed.entry.term
      ) {
        throw new ViolationError(
          `leader completeness: ${id} leads term ${term} without the committed entry ${index}`,
        );
      }
    }
  }
}

const same = (a: Entry, b: Entry) =>
  a === b || (a.term === b.term && a.kind === b.kind && Buffer.compare(a.data, b.data) === 0);
