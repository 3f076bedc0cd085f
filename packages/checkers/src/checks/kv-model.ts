import type { Model } from "./operation.ts";

/**
 * A sequential model of etcd's KV API (api/v3): gets, puts, deletes and transactions with
 * comparisons. It includes revisions: the revision in a response must be consistent with the order
 * of operations, and a get must return exactly the version that this order produces.
 */
export type KvInput =
  | { readonly kind: "get"; readonly key: string }
  | { readonly kind: "put"; readonly key: string; readonly value: string }
  | { readonly kind: "delete"; readonly key: string }
  | {
      readonly kind: "txn";
      readonly compare: readonly KvCompare[];
      readonly success: readonly KvStep[];
      readonly failure: readonly KvStep[];
    };

export type KvStep = Exclude<KvInput, { kind: "txn" }>;

export interface KvCompare {
  readonly key: string;
  /** For a missing key, version, mod and create are 0, and every comparison of its value fails. */
  readonly target: "value" | "version" | "mod" | "create";
  readonly result?: "equal" | "not-equal" | "greater" | "less";
  readonly operand: string | number;
}

/** The response that a client got. Properties that it didn't record are omitted and not checked. */
export type KvOutput =
  | ({ readonly kind: "get"; readonly revision?: number } & ObservedValue)
  | { readonly kind: "put"; readonly revision?: number }
  | { readonly kind: "delete"; readonly deleted?: number; readonly revision?: number }
  | {
      readonly kind: "txn";
      readonly succeeded: boolean;
      readonly responses?: readonly KvOutput[];
      readonly revision?: number;
    };

interface ObservedValue {
  /** The value, or null if there is no such key. */
  readonly value: string | null;
  readonly mod?: number;
  readonly create?: number;
  readonly version?: number;
}

/**
 * The current version of a key. If the writer got no response, `mod` and `create` are undefined
 * until a client observes them.
 */
interface Entry {
  readonly value: string;
  readonly mod: number | undefined;
  readonly create: number | undefined;
  readonly version: number;
  /** If `mod` is unknown, it is at least known to be greater than this. */
  readonly above: number;
}

export interface KvState {
  /** The highest revision that is known so far. */
  readonly revision: number;
  readonly entries: ReadonlyMap<string, Entry>;
}

type KvModel = Model<KvState, KvInput, KvOutput>;

export const kvModel: KvModel = {
  init: () => ({ revision: 0, entries: new Map() }),
  step: (state, input, output) =>
    output === undefined ? stepUnknown(state, input) : stepKnown(state, input, output),
  isRead(input, output) {
    if (input.kind !== "txn") return isReadStep(input, output);
    if (output.kind !== "txn") return false;
    return (output.succeeded ? input.success : input.failure).every((step, i) =>
      isReadStep(step, output.responses?.[i]),
    );
  },
  key: ({ revision, entries }) => {
    let key = `${revision}`;
    for (const [k, e] of [...entries].sort(([a], [b]) => (a < b ? -1 : 1))) {
      key += `\n${JSON.stringify(k)}${JSON.stringify(e.value)} ${e.mod} ${e.create} ${e.version} ${e.above}`;
    }
    return key;
  },
  keys: (input) =>
    input.kind === "txn"
      ? [...input.compare, ...input.success, ...input.failure].map((x) => x.key)
      : [input.key],
  describe: (input, output) =>
    `${describeInput(input)} -> ${output ? describeOutput(output) : "?"}`,
};

/**
 * Returns whether a step has certainly changed nothing. A delete without a recorded count may have
 * deleted something.
 */
const isReadStep = (step: KvStep, output: KvOutput | undefined): boolean =>
  step.kind === "get" ||
  (step.kind === "delete" && output?.kind === "delete" && output.deleted === 0);

function stepKnown(state: KvState, input: KvInput, output: KvOutput): KvState[] {
  if (input.kind === "txn") {
    if (output.kind !== "txn") return [];
    let next: KvState | undefined = state;
    for (const c of input.compare) if (output.succeeded && next) next = assumeCompare(next, c);
    if (!next) return [];
    if (!output.succeeded && !input.compare.some((c) => compare(state, c) !== true)) return [];
    return apply(
      next,
      output.succeeded ? input.success : input.failure,
      output.responses,
      output.revision,
    );
  }
  return apply(state, [input], [output], output.revision);
}

/**
 * Returns all states that an indeterminate operation may lead to. The search covers the case that
 * it never took effect.
 */
function stepUnknown(state: KvState, input: KvInput): KvState[] {
  if (input.kind !== "txn") return apply(state, [input], undefined, undefined);
  const holds = input.compare.map((c) => compare(state, c));
  if (holds.includes(false)) return apply(state, input.failure, undefined, undefined);
  const success = apply(state, input.success, undefined, undefined);
  return holds.includes(undefined)
    ? [...success, ...apply(state, input.failure, undefined, undefined)]
    : success;
}

/** Applies the steps one after the other. All of them have the same revision. */
function apply(
  state: KvState,
  steps: readonly KvStep[],
  outputs: readonly KvOutput[] | undefined,
  revision: number | undefined,
): KvState[] {
  let { entries, revision: floor } = state;
  let wrote = false;

  const set = (key: string, entry: Entry | undefined) => {
    const copy = new Map(entries);
    if (entry) {
      copy.set(key, entry);
    } else {
      copy.delete(key);
    }
    entries = copy;
  };

  for (const [i, step] of steps.entries()) {
    const output = outputs?.[i];
    if (output && output.kind !== step.kind) return [];
    const entry = entries.get(step.key);

    if (step.kind === "put") {
      wrote = true;
      const create = entry ? entry.create : revision;
      set(step.key, {
        value: step.value,
        mod: revision,
        create,
        version: (entry?.version ?? 0) + 1,
        above: state.revision,
      });
    } else if (step.kind === "delete") {
      const deleted = entry ? 1 : 0;
      if (output?.kind === "delete" && output.deleted !== undefined && output.deleted !== deleted) {
        return [];
      }
      if (!entry) continue;
      wrote = true;
      set(step.key, undefined);
    } else if (output?.kind === "get") {
      const observed = observe(entry, output);
      if (observed === false) return [];
      if (observed === entry) continue;
      set(step.key, observed);
      floor = Math.max(floor, observed?.mod ?? 0);
    }
  }

  if (revision !== undefined) {
    // A write needs a higher revision than the previous one, and a read must not return an older
    // revision.
    if (revision < floor || (wrote && revision <= state.revision)) return [];
    floor = revision;
  }
  return floor === state.revision && entries === state.entries
    ? [state]
    : [{ revision: floor, entries }];
}

/**
 * Compares what a get returned with the entry. Returns false if they contradict each other,
 * otherwise the entry with all revisions that are known now.
 */
function observe(entry: Entry | undefined, observed: ObservedValue): Entry | undefined | false {
  if (!entry) return observed.value === null ? undefined : false;
  if (
    observed.value !== entry.value ||
    (observed.version !== undefined && observed.version !== entry.version)
  ) {
    return false;
  }
  let { mod, create } = entry;
  if (observed.mod !== undefined) {
    if (mod === undefined ? observed.mod <= entry.above : mod !== observed.mod) return false;
    mod = observed.mod;
  }
  if (observed.create !== undefined) {
    if (create !== undefined && create !== observed.create) return false;
    create = observed.create;
  }
  return mod === entry.mod && create === entry.create ? entry : { ...entry, mod, create };
}

/**
 * Returns whether the comparison holds. Returns undefined if this depends on an unknown revision.
 */
function compare(
  { entries }: KvState,
  { key, target, result = "equal", operand }: KvCompare,
): boolean | undefined {
  const entry = entries.get(key);
  if (target === "value" && !entry) return false;
  const value = entry ? entry[target] : 0;
  if (value === undefined) return undefined;
  switch (result) {
    case "equal":
      return value === operand;
    case "not-equal":
      return value !== operand;
    case "greater":
      return value > operand;
    case "less":
      return value < operand;
  }
}

/**
 * Returns the state with what follows from a comparison that held, or undefined if it cannot have
 * held in this state.
 */
function assumeCompare(state: KvState, c: KvCompare): KvState | undefined {
  const held = compare(state, c);
  if (held !== undefined) return held ? state : undefined;
  if ((c.result ?? "equal") !== "equal" || c.target === "value") return state;
  const entry = state.entries.get(c.key)!;
  const operand = c.operand as number;
  if (c.target === "mod" && operand <= entry.above) return undefined;
  return {
    ...state,
    entries: new Map(state.entries).set(c.key, { ...entry, [c.target]: operand }),
  };
}

function describeInput(input: KvInput): string {
  switch (input.kind) {
    case "put":
      return `put ${input.key}=${input.value}`;
    case "get":
    case "delete":
      return `${input.kind} ${input.key}`;
    case "txn": {
      const compares = input.compare
        .map((c) => `${c.target}(${c.key}) ${c.result ?? "equal"} ${c.operand}`)
        .join(" and ");
      const branch = (steps: readonly KvStep[]) => `[${steps.map(describeInput).join("; ")}]`;
      return `if ${compares} then ${branch(input.success)} else ${branch(input.failure)}`;
    }
  }
}

function describeOutput(output: KvOutput): string {
  const at = output.revision === undefined ? "" : ` at revision ${output.revision}`;
  switch (output.kind) {
    case "get":
      if (output.value === null) return `nothing${at}`;
      return `${output.value}${output.mod === undefined ? "" : ` of ${output.mod}`}${at}`;
    case "put":
      return `done${at}`;
    case "delete":
      return `${output.deleted ?? "?"} deleted${at}`;
    case "txn":
      return `${output.succeeded ? "succeeded" : "failed"}${(output.responses ?? []).map((r) => `, ${describeOutput(r)}`).join("")}${at}`;
  }
}
