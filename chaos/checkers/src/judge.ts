import { checkAcknowledged, settle } from "./checks/acknowledged.ts";
import { checkLinearizable } from "./checks/check.ts";
import { type KvInput, type KvOutput, kvModel } from "./checks/kv-model.ts";
import type { Operation } from "./checks/operation.ts";
import { shorten } from "./checks/shorten.ts";
import { checkWatch, mergeHistory, type WatchStream } from "./checks/watches.ts";

/** A small part of a history that no correct store can produce. */
export interface ShortHistory {
  operations: {
    client: string;
    call_ms: number;
    /** Missing if there was no answer. */
    return_ms?: number;
    text: string;
    stuck: boolean;
  }[];
}

export interface HistoryVerdict {
  operations: number;
  /** How many different events the watches have shown. */
  events: number;
  /** Everything that a correct store wouldn't do, found in the operations. */
  violations: string[];
  /** Everything that is wrong with the watches. */
  watches: string[];
  /** Set if the search was given up, so that it is unknown whether the operations are linearizable. */
  undecided?: string;
  shortest?: ShortHistory;
}

/**
 * Judges what clients of a store have seen: whether their operations are linearizable, no acknowledged write is lost, and each
 * watch was complete and in order. All writes must have ended.
 */
export function judgeHistory(operations: readonly Operation<KvInput, KvOutput>[], streams: readonly WatchStream[]): HistoryVerdict {
  const { history, conflict } = mergeHistory(streams);
  const watches = [conflict, ...streams.map((stream) => checkWatch(stream, history))].filter((problem) => problem !== undefined);
  const plain = checkAcknowledged(operations, history);
  const verdict: HistoryVerdict = { operations: operations.length, events: history.length, violations: plain ? [plain] : [], watches };
  // If events are missing, they can't tell what became of writes without an answer.
  const result = checkLinearizable(kvModel, watches.length > 0 ? operations : settle(operations, history));
  if (result.verdict === "undecided") return { ...verdict, undecided: result.message };
  if (result.verdict === "linearizable") return verdict;
  const short = shorten(result.part);
  const shown = short.operations.map((operation) => ({
    client: String(operation.client),
    call_ms: operation.call,
    ...(Number.isFinite(operation.return) ? { return_ms: operation.return } : {}),
    text: kvModel.describe(operation.input, operation.output),
    stuck: operation === short.stuck,
  }));
  return { ...verdict, violations: [...verdict.violations, result.message], shortest: { operations: shown } };
}
