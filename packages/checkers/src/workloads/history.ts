// The histories that the checkers in this directory read, and what they return. The terms are
// Jepsen's (jepsen.history).

/**
 * The data type that a workload's operations act on. It determines the operations and the checkers.
 */
export type ModelName = "set" | "register" | "counter" | "queue";

/**
 * - ok: the operation took effect.
 * - fail: it didn't, and never will.
 * - info: the outcome is unknown. It may take effect at any time after its invocation, even after
 *   its completion, or never.
 */
export type Outcome = "ok" | "fail" | "info";

/**
 * An integer, null for "no value", the elements of a set, or the `[expected, new]` of a
 * compare-and-swap.
 */
export type Value = number | null | readonly number[];

/**
 * What a client is asked to do. Each `add`, `write`, `cas` and `enqueue` has an integer that no
 * other operation writes.
 */
export interface Invocation {
  readonly f: "add" | "read" | "write" | "cas" | "increment" | "enqueue" | "dequeue";
  readonly key: string;
  /**
   * Marks the reads and dequeues that establish the final state, after the system has recovered.
   */
  readonly final?: true;
  readonly value: Value;
}

/**
 * An invocation with its outcome. The `value` of a successful `read` or `dequeue` is its result.
 * All times are from one clock.
 */
export interface ClientOperation extends Invocation {
  readonly client: string;
  readonly type: Outcome;
  /** No later than the client sent its request. */
  readonly invokedMs: number;
  /** No earlier than the client got its response, or gave up. */
  readonly completedMs: number;
  readonly error?: string;
  /**
   * The replica whose own copy a final `read` was asked for. For a queue, it returns the waiting
   * messages.
   */
  readonly replica?: string;
  /** The server that responded. */
  readonly node?: string;
  /**
   * Changes each time that the server becomes the primary, like Raft's term or PostgreSQL's
   * timeline.
   */
  readonly term?: string;
}

export type History = readonly ClientOperation[];

/**
 * Something that no correct system can do, whatever became of the operations with an unknown
 * outcome.
 */
export interface Anomaly {
  readonly kind:
    | "lost"
    | "diverged"
    | "duplicated"
    | "resurrected"
    | "unexpected"
    | "stale"
    | "not-linearizable"
    | "two-primaries";
  /** A sentence without a period: "443 of 570 acknowledged writes were lost". */
  readonly summary: string;
  /** The operations that show it. */
  readonly operations: History;
  /** The period in which the anomaly happened. It is missing if the history doesn't tell. */
  readonly period?: Period;
}

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface CheckResult {
  readonly anomalies: readonly Anomaly[];
  /** Why the absence of anomalies proves nothing. */
  readonly unproven: readonly string[];
}

export const isOk = ({ type }: ClientOperation): boolean => type === "ok";
export const isWrite = ({ f }: Invocation): boolean => f !== "read" && f !== "dequeue";
export const isFinalRead = (operation: ClientOperation): boolean =>
  isOk(operation) && operation.f === "read" && operation.final === true;

/**
 * Returns whose view of the data an operation shows: that of its replica, or else of its client.
 */
export const readerName = ({ replica, client }: ClientOperation): string => replica ?? client;

/** Returns the last successful final read of each client and replica, in the history of one key. */
export const lastFinalReads = (history: History): History => [
  ...new Map(history.filter(isFinalRead).map((read) => [readerName(read), read])).values(),
];

/**
 * Returns a history without the reads from specific replicas. A replica may lag, so a model's
 * guarantees only apply to what clients get in their usual way.
 */
export const withoutReplicaReads = (history: History): History =>
  history.filter(({ replica }) => replica === undefined);

export const NO_FINAL_READ = "no final read succeeded, so it is unknown whether writes were lost";

/** Returns the period from the first completion of these operations to the last. */
export function getPeriod(operations: History): Period {
  const times = operations.map(({ completedMs }) => completedMs);
  return {
    fromMs: times.reduce((a, b) => Math.min(a, b), Infinity),
    toMs: times.reduce((a, b) => Math.max(a, b), -Infinity),
  };
}

/** Returns an anomaly that spans these operations, or none if there are no operations. */
export const createAnomaly = (
  kind: Anomaly["kind"],
  operations: History,
  summary: string,
): Anomaly[] =>
  operations.length > 0 ? [{ kind, summary, operations, period: getPeriod(operations) }] : [];

/**
 * Returns the number of leading items that satisfy a predicate, which must be false for all later
 * ones (a binary search).
 */
export function partitionPoint<T>(sorted: readonly T[], isBefore: (item: T) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const item = sorted[middle];
    if (item !== undefined && isBefore(item)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
