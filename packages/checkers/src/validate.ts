import { checkAcknowledged, resolveIndeterminate } from "./checks/acknowledged.ts";
import { checkLinearizable } from "./checks/check.ts";
import { type KvInput, type KvOutput, kvModel } from "./checks/kv-model.ts";
import type { Operation } from "./checks/operation.ts";
import { shorten } from "./checks/shorten.ts";
import { checkWatch, mergeHistory, type WatchStream } from "./checks/watches.ts";

/** A minimized history that is not linearizable. */
export interface ShortHistory {
  operations: {
    client: string;
    callMs: number;
    /** Missing if there was no response. */
    returnMs?: number;
    text: string;
    stuck: boolean;
  }[];
}

export interface HistoryVerdict {
  operations: number;
  /** The number of distinct events that the watches delivered. */
  events: number;
  /** Consistency violations found in the operations. */
  violations: string[];
  /** Violations of the watch guarantees. */
  watches: string[];
  /**
   * Set if the search hit its step limit, so that it is unknown whether the operations are
   * linearizable.
   */
  undecided?: string;
  shortest?: ShortHistory;
}

/**
 * Validates what etcd's clients observed: the operations are linearizable, no acknowledged write is
 * lost, and each watch was complete and ordered. No write may still be in flight.
 */
export function validateHistory(
  operations: readonly Operation<KvInput, KvOutput>[],
  streams: readonly WatchStream[],
): HistoryVerdict {
  const { history, conflict } = mergeHistory(streams);
  const watches = [conflict, ...streams.map((stream) => checkWatch(stream, history))].filter(
    (problem) => problem !== undefined,
  );
  const plain = checkAcknowledged(operations, history);
  const verdict: HistoryVerdict = {
    operations: operations.length,
    events: history.length,
    violations: plain ? [plain] : [],
    watches,
  };

  // An incomplete event history can't resolve indeterminate writes.
  const result = checkLinearizable(
    kvModel,
    watches.length > 0 ? operations : resolveIndeterminate(operations, history),
  );
  if (result.verdict === "undecided") return { ...verdict, undecided: result.message };
  if (result.verdict === "linearizable") return verdict;

  const short = shorten(result.partition);
  const shown = short.operations.map((operation) => ({
    client: String(operation.client),
    callMs: operation.call,
    ...(Number.isFinite(operation.return) ? { returnMs: operation.return } : {}),
    text: kvModel.describe(operation.input, operation.output),
    stuck: operation === short.stuck,
  }));
  return {
    ...verdict,
    violations: [...verdict.violations, result.message],
    shortest: { operations: shown },
  };
}
