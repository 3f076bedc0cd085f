import { type KvInput, type KvOutput, type KvStep, kvModel } from "./kv-model.ts";
import type { Operation } from "./operation.ts";
import { search } from "./search.ts";

type KvOperation = Operation<KvInput, KvOutput>;

/** A search that takes more steps is given up, and counts as if it had found no violation. */
const MAX_STEPS = 50_000;

/**
 * Minimizes a non-linearizable history to a small counterexample. `stuck` is an operation in it
 * that cannot be linearized.
 *
 * Dropping operations must not introduce a violation. So the history is first truncated, which is
 * always safe. After that, an operation is dropped only if no other one has observed its effect
 * (see `dependsOn`).
 *
 * @param operations a non-linearizable partition of a history
 */
export function shorten(operations: readonly KvOperation[]): {
  operations: readonly KvOperation[];
  stuck: KvOperation;
} {
  // Values are easier to read than revisions, so prefer the history without revisions if both have
  // the same length.
  const simplified = [valuesOnly, withoutCounts]
    .map((change) => operations.map(change))
    .filter(isViolation);
  const found =
    simplified.length > 0
      ? simplified.map((each) => drop(each, { writes: true }))
      : [drop(operations, { writes: false })];
  const remaining = found.reduce((best, each) => (each.length < best.length ? each : best));
  const result = search(kvModel, remaining, MAX_STEPS);
  return {
    operations: [...remaining].sort((a, b) => a.call - b.call),
    stuck: result.verdict === "violation" ? result.stuck : remaining.at(-1)!,
  };
}

/**
 * Drops operations in ever smaller chunks while a violation remains (delta debugging).
 * @param writes whether writes may be dropped too
 */
function drop(
  operations: readonly KvOperation[],
  { writes }: { writes: boolean },
): readonly KvOperation[] {
  let remaining = firstViolation(operations);
  for (let size = Math.ceil(remaining.length / 2), dropped = false; size >= 1;) {
    for (let at = 0; at < remaining.length;) {
      const chunk = remaining
        .slice(at, at + size)
        .filter((operation) => writes || operation.input.kind === "get");
      const rest = without(remaining, chunk);
      if (rest.length < remaining.length && isViolation(rest)) {
        remaining = rest;
        dropped = true;
      } else {
        at += size;
      }
    }
    if (size > 1) {
      size = Math.ceil(size / 2);
    } else if (dropped) {
      dropped = false;
    } else {
      break;
    }
  }
  return remaining;
}

const isViolation = (operations: readonly KvOperation[]): boolean =>
  operations.some(({ output }) => output !== undefined) &&
  search(kvModel, operations, MAX_STEPS).verdict === "violation";

/**
 * Returns the shortest prefix of the history that is a violation. Operations that returned later
 * count as indeterminate.
 */
function firstViolation(operations: readonly KvOperation[]): readonly KvOperation[] {
  const until = (end: number) =>
    operations
      .map((operation): KvOperation | undefined => {
        if (operation.return <= end) return operation;
        if (operation.call > end || operation.input.kind === "get") return undefined;
        return { ...operation, return: Number.POSITIVE_INFINITY, output: undefined };
      })
      .filter((operation) => operation !== undefined);
  const ends = operations.map((operation) => operation.return).filter(Number.isFinite);
  ends.sort((a, b) => a - b);
  let low = 0;
  let high = ends.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isViolation(until(ends[middle]!))) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  const first = until(ends[low] ?? Number.POSITIVE_INFINITY);
  return isViolation(first) ? first : operations;
}

/** Strips the fields that depend on earlier writes: version, create revision and deleted count. */
const withoutCounts = (operation: KvOperation): KvOperation =>
  changeOutput(operation, ["version", "create", "deleted"]);

const valuesOnly = (operation: KvOperation): KvOperation =>
  changeOutput(operation, ["version", "create", "deleted", "mod", "revision"]);

function changeOutput(operation: KvOperation, without: readonly string[]): KvOperation {
  const strip = (output: KvOutput): KvOutput => {
    const kept = Object.entries(output).filter(([name]) => !without.includes(name));
    // All of these properties are optional.
    const plain = Object.fromEntries(kept) as unknown as KvOutput;
    return plain.kind === "txn" && plain.responses
      ? { ...plain, responses: plain.responses.map(strip) }
      : plain;
  };
  return operation.output ? { ...operation, output: strip(operation.output) } : operation;
}

/** Removes as many operations of the chunk as possible, so that no other one relies on them. */
export function without(
  operations: readonly KvOperation[],
  chunk: readonly KvOperation[],
): KvOperation[] {
  const removed = new Set(chunk);
  for (let changed = true; changed;) {
    changed = false;
    const rest = operations.filter((operation) => !removed.has(operation));
    for (const operation of removed) {
      if (rest.some((other) => dependsOn(other, operation))) {
        changed = removed.delete(operation) || changed;
      }
    }
  }
  return operations.filter((operation) => !removed.has(operation));
}

/** What an operation observed about a key: a value, a revision, its absence, or something else. */
type Observation = {
  key: string;
  value?: string;
  mod?: number;
  kind: "present" | "absent" | "other";
};

/** Returns whether the response of `observer` may depend on what `writer` wrote. */
function dependsOn(observer: KvOperation, writer: KvOperation): boolean {
  const steps = listWrites(writer);
  if (steps.length === 0) return false;
  return listObservations(observer).some((observation) =>
    steps.some((step) => {
      if (step.key !== observation.key) return false;
      if (observation.kind === "other") return true;
      if (observation.kind === "absent") return step.kind === "delete";
      if (step.kind !== "put") return false;
      return observation.value === undefined
        ? (writer.output?.revision ?? observation.mod) === observation.mod
        : step.value === observation.value;
    }),
  );
}

/** Returns the writes that the operation has made or may have made. */
function listWrites({ input, output }: KvOperation): readonly KvStep[] {
  const isWrite = ({ kind }: KvStep) => kind !== "get";
  if (input.kind !== "txn") return isWrite(input) ? [input] : [];
  if (output?.kind !== "txn") return [...input.success, ...input.failure].filter(isWrite);
  return (output.succeeded ? input.success : input.failure).filter(isWrite);
}

function listObservations({ input, output }: KvOperation): Observation[] {
  if (input.kind === "get") return output?.kind === "get" ? [toObservation(input.key, output)] : [];
  if (input.kind !== "txn") return [];
  if (output?.kind !== "txn") return input.compare.map(({ key }) => ({ key, kind: "other" }));

  const steps = output.succeeded ? input.success : input.failure;
  const read: Observation[] = [];
  for (const [i, step] of steps.entries()) {
    const response = output.responses?.[i];
    if (step.kind === "get" && response?.kind === "get") {
      read.push(toObservation(step.key, response));
    }
  }

  const compared = input.compare
    // A failed comparison adds no information if the transaction has read the key.
    .filter(({ key }) => output.succeeded || !read.some((observation) => observation.key === key))
    .map(({ key, target, result = "equal", operand }): Observation => {
      if (!output.succeeded || result !== "equal") return { key, kind: "other" };
      if (target === "value") return { key, value: String(operand), kind: "present" };
      if (operand === 0) return { key, kind: "absent" };
      return target === "mod"
        ? { key, mod: Number(operand), kind: "present" }
        : { key, kind: "other" };
    });

  return [...read, ...compared];
}

const toObservation = (key: string, { value, mod }: KvOutput & { kind: "get" }): Observation =>
  value === null
    ? { key, kind: "absent" }
    : { key, value, ...(mod === undefined ? {} : { mod }), kind: "present" };
