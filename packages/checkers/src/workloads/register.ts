// Checkers for registers: keys that start as null, and that clients `read`, `write` and `cas`.
// Every written value is unique.
import type { Model, Operation } from "../checks/operation.ts";
import { search } from "../checks/search.ts";
import {
  type Anomaly,
  type CheckResult,
  type ClientOperation,
  getPeriod,
  type History,
  isFinalRead,
  isOk,
  isWrite,
  NO_FINAL_READ,
  partitionPoint,
  type Value,
  withoutReplicaReads,
} from "./history.ts";
import { countUnknown } from "./wording.ts";

const MAX_STEPS = 2_000_000;

const expectedBy = ({ value }: ClientOperation): Value => (Array.isArray(value) ? value[0] : null);
const writtenBy = ({ value }: ClientOperation): Value => (Array.isArray(value) ? value[1] : value);
const isOkRead = (operation: ClientOperation): boolean => operation.f === "read" && isOk(operation);

/**
 * Checks that each key is linearizable. Stale reads are looked for first, because they are cheap to
 * find and easy to understand.
 */
export function checkRegister(history: History, maxSteps = MAX_STEPS): CheckResult {
  const keys = [...Map.groupBy(withoutReplicaReads(history), ({ key }) => key).values()];
  const isUnread = (operations: History) =>
    operations.some(isWrite) && !operations.some(isFinalRead);
  const unproven = keys.length === 0 || keys.some(isUnread) ? [NO_FINAL_READ] : [];
  const stale = findStaleReads(history);
  if (stale.length > 0) return { anomalies: stale, unproven };
  let isUndecided = false;
  for (const operations of keys) {
    const result = search(registerModel, searchable(operations), maxSteps);
    isUndecided ||= result.verdict === "undecided";
    if (result.verdict !== "violation") continue;
    const anomaly: Anomaly = {
      kind: "not-linearizable",
      summary: "the history was not linearizable",
      operations: [...result.longest.slice(-5), result.stuck].map(({ input }) => input),
      period: getPeriod([result.stuck.input]),
    };
    return { anomalies: [anomaly], unproven };
  }

  const suspects = keys.filter(mayBeRolledBack).length;
  if (suspects > 0) {
    unproven.push(
      `${countUnknown(suspects, "write")} either took effect late, or acknowledged writes that followed were lost`,
    );
  }
  return {
    anomalies: [],
    unproven: isUndecided
      ? [...unproven, `the linearizability check gave up after ${maxSteps} steps`]
      : unproven,
  };
}

/**
 * Returns whether a key ends with the value of a write that its client had given up on before
 * another was acknowledged.
 */
function mayBeRolledBack(operations: History): boolean {
  const final = operations.findLast(isFinalRead);
  const writes = operations.filter(isWrite);
  const source = writes.find((write) => write.type === "info" && writtenBy(write) === final?.value);
  return (
    source !== undefined &&
    writes.some((write) => isOk(write) && write.invokedMs > source.completedMs)
  );
}

/**
 * Finds reads that returned a value which had certainly been overwritten when they began. Each is
 * reported after the write that it missed.
 *
 *   [write 1]   [write 2]          [read -> 1]
 *                        |---age---|
 */
export function findStaleReads(history: History): Anomaly[] {
  const stale = [...Map.groupBy(withoutReplicaReads(history), ({ key }) => key).values()].flatMap(
    staleReadsOfKey,
  );
  if (stale.length === 0) return [];
  const ageMs = stale.reduce(
    (oldest, { read, missed }) => Math.max(oldest, read.invokedMs - missed.completedMs),
    0,
  );
  const age = ageMs < 1000 ? `${Math.ceil(ageMs)} ms` : `${(ageMs / 1000).toFixed(1)} s`;
  const summary = `${stale.length} of ${withoutReplicaReads(history).filter(isOkRead).length} reads returned data that was up to ${age} out of date`;
  const operations = [...new Set(stale.flatMap(({ read, missed }) => [missed, read]))];
  return [{ kind: "stale", summary, operations, period: getPeriod(stale.map(({ read }) => read)) }];
}

function staleReadsOfKey(
  operations: History,
): { read: ClientOperation; missed: ClientOperation }[] {
  const writes = operations
    .filter((operation) => isWrite(operation) && isOk(operation))
    .sort((a, b) => a.invokedMs - b.invokedMs);
  // For each position, the write that completed first among those from there on.
  const firstCompleted: ClientOperation[] = [];
  for (const write of [...writes].reverse()) {
    const later = firstCompleted.at(-1);
    firstCompleted.push(later && later.completedMs < write.completedMs ? later : write);
  }
  firstCompleted.reverse();
  // A write with an unknown outcome may take effect at any time, so its value is never stale.
  const writtenByMs = new Map<Value, number>([
    [null, -Infinity],
    ...writes.map((write) => [writtenBy(write), write.completedMs] as const),
  ]);
  return operations
    .filter(isOkRead)
    .map((read) => {
      const writtenMs = writtenByMs.get(read.value) ?? Infinity;
      const missed =
        firstCompleted[partitionPoint(writes, ({ invokedMs }) => invokedMs <= writtenMs)];
      return missed && missed.completedMs < read.invokedMs ? { read, missed } : undefined;
    })
    .filter((stale) => stale !== undefined);
}

/**
 * Leaves out what can't constrain the order. That includes writes with an unknown outcome whose
 * value nobody saw: they may never have happened, and each would double the search.
 */
function searchable(operations: History): Operation<ClientOperation, true>[] {
  const possible = operations.filter(({ type }) => type !== "fail");
  const seen = new Set([
    ...possible.filter(isOkRead).map(({ value }) => value),
    ...possible.map(expectedBy),
  ]);
  return possible
    .filter(
      (operation) => isOk(operation) || (isWrite(operation) && seen.has(writtenBy(operation))),
    )
    .map((input) => ({
      client: input.client,
      call: input.invokedMs,
      return: isOk(input) ? input.completedMs : Infinity,
      input,
      output: isOk(input) || undefined,
    }));
}

const registerModel: Model<Value, ClientOperation, true> = {
  init: () => null,
  step(state, operation) {
    if (operation.f === "read") return operation.value === state ? [state] : [];
    return operation.f === "cas" && expectedBy(operation) !== state ? [] : [writtenBy(operation)];
  },
  isRead: ({ f }) => f === "read",
  key: String,
  keys: ({ key }) => [key],
  describe: ({ f, value }) => `${f} ${value}`,
};
