import type { KvInput, KvOutput, KvStep } from "./kv-model.ts";
import type { Operation } from "./operation.ts";
import type { WatchedEvent } from "./watches.ts";

type KvOperation = Operation<KvInput, KvOutput>;

/**
 * Compares the clients' operations with the events of all revisions. All put values must be
 * different, so that each value identifies its write. In linear time and across all keys, it finds
 *
 * - an acknowledged write that is missing or differs from what was acknowledged
 * - a write that took effect twice, or that no client has made
 * - revisions that contradict real time: an operation that began after another had returned, but
 *   got an older revision
 *
 * Returns a description of the first problem, or undefined if there is none.
 */
export function checkAcknowledged(
  operations: readonly KvOperation[],
  history: readonly WatchedEvent[],
): string | undefined {
  return checkWrites(operations, history) ?? checkRealTime(operations);
}

function checkWrites(
  operations: readonly KvOperation[],
  history: readonly WatchedEvent[],
): string | undefined {
  const byRevisionAndKey = new Map(history.map((e) => [`${e.mod} ${e.key}`, e]));

  const requested = new Set<string>();
  for (const { input } of operations) {
    for (const step of listSteps(input)) {
      if (step.kind === "put") requested.add(`${step.key}=${step.value}`);
    }
  }

  const seen = new Map<string, number>();
  for (const { type, key, value, mod } of history) {
    if (type !== "put") continue;
    const name = `${key}=${value}`;
    if (!requested.has(name)) return `${name} at ${mod}: never written by any client`;
    const before = seen.get(name);
    if (before !== undefined) return `${name} took effect twice, at ${before} and ${mod}`;
    seen.set(name, mod);
  }

  for (const { client, input, output } of operations) {
    if (!output || output.revision === undefined) continue;
    for (const step of getExecutedSteps(input, output)) {
      if (step.kind !== "put") continue;
      const event = byRevisionAndKey.get(`${output.revision} ${step.key}`);
      const lost = event?.type !== "put" || event.value !== step.value;
      if (lost) {
        return `client ${client}'s ${step.key}=${step.value} was acknowledged at ${output.revision} and is not there`;
      }
    }
  }

  return undefined;
}

/**
 * Checks that an operation never gets an older revision than one that returned before it was
 * invoked.
 */
function checkRealTime(operations: readonly KvOperation[]): string | undefined {
  const completed = operations
    .map((o) =>
      o.output?.revision === undefined ? undefined : { ...o, revision: o.output.revision },
    )
    .filter((o) => o !== undefined);
  const byCall = [...completed].sort((a, b) => a.call - b.call);
  const byReturn = [...completed].sort((a, b) => a.return - b.return);
  let newest: (typeof completed)[number] | undefined;
  let done = 0;
  for (const op of byCall) {
    for (let next = byReturn[done]; next && next.return < op.call; next = byReturn[++done]) {
      if (!newest || next.revision > newest.revision) newest = next;
    }
    const before = newest?.revision ?? 0;
    const now = op.revision;
    if (now < before) {
      return `client ${op.client} called at ${Math.round(op.call)} and got revision ${now}, after client ${newest?.client} had already got revision ${before}`;
    }
  }
  return undefined;
}

/**
 * Uses the watch events to resolve indeterminate writes: those that took effect get an output, and
 * the others are dropped. This shrinks the search space. The history must be complete: no write may
 * take effect after its end.
 */
export function resolveIndeterminate(
  operations: readonly KvOperation[],
  history: readonly WatchedEvent[],
): KvOperation[] {
  const revisionOf = new Map(
    history.filter((e) => e.type === "put").map((e) => [`${e.key}=${e.value}`, e.mod]),
  );

  const found = (steps: readonly KvStep[]) => {
    for (const s of steps) {
      if (s.kind === "put" && revisionOf.has(`${s.key}=${s.value}`)) {
        return revisionOf.get(`${s.key}=${s.value}`);
      }
    }
    return undefined;
  };
  const mayHide = (steps: readonly KvStep[]) =>
    steps.some((s) => s.kind === "delete") && !steps.some((s) => s.kind === "put");

  return operations
    .map((o): KvOperation | undefined => {
      if (o.output !== undefined) return o;
      const { input } = o;
      if (input.kind === "get") return undefined;
      if (input.kind === "delete") return o;
      if (input.kind === "put") {
        const revision = found([input]);
        return revision === undefined ? undefined : { ...o, output: { kind: "put", revision } };
      }

      for (const succeeded of [true, false]) {
        const revision = found(succeeded ? input.success : input.failure);
        if (revision !== undefined) return { ...o, output: { kind: "txn", succeeded, revision } };
      }
      return mayHide(input.success) || mayHide(input.failure) ? o : undefined;
    })
    .filter((o) => o !== undefined);
}

const listSteps = (input: KvInput): readonly KvStep[] =>
  input.kind === "txn" ? [...input.success, ...input.failure] : [input];

const getExecutedSteps = (input: KvInput, output: KvOutput): readonly KvStep[] => {
  if (input.kind !== "txn") return [input];
  return output.kind === "txn" && output.succeeded ? input.success : input.failure;
};
