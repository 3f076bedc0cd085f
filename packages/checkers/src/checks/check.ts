import type { Model, Operation } from "./operation.ts";
import { search } from "./search.ts";

export type Verdict<I, O> =
  | { readonly verdict: "linearizable" }
  | { readonly verdict: "undecided"; readonly message: string }
  /** `partition` has the operations that contradict each other, and all others on the same keys. */
  | {
      readonly verdict: "violation";
      readonly message: string;
      readonly partition: readonly Operation<I, O>[];
    };

/** The search gives up after this many steps. Correct histories need far fewer. */
const MAX_STEPS = 2_000_000;

/**
 * Checks whether a history is linearizable: whether its operations have a total order that the
 * model allows and that respects real time. As in Porcupine, the history is partitioned by key,
 * which is sound because linearizability is compositional (Herlihy and Wing, 1990, theorem 1).
 */
export function checkLinearizable<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  maxSteps = MAX_STEPS,
): Verdict<I, O> {
  let undecided: Verdict<I, O> | undefined;
  for (const [key, group] of partition(model, operations)) {
    const result = search(model, group, maxSteps);
    if (result.verdict === "undecided") {
      undecided = { verdict: "undecided", message: `${key}: gave up after ${maxSteps} steps` };
    }
    if (result.verdict !== "violation") continue;
    const line = (o: Operation<I, O>) =>
      `  client ${o.client} [${o.call}, ${o.return}] ${model.describe(o.input, o.output)}`;
    const message = [
      `${key}: no order of the ${group.length} operations explains the responses`,
      "The longest valid order ends with",
      ...result.longest.map(line),
      "and cannot be extended with",
      line(result.stuck),
    ].join("\n");
    return { verdict: "violation", message, partition: group };
  }
  return undecided ?? { verdict: "linearizable" };
}

/**
 * Groups operations that share keys, transitively (union-find). Each group is named after one of
 * its keys.
 */
export function partition<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
): Map<string, Operation<I, O>[]> {
  const parent = new Map<string, string>();
  const findRoot = (key: string): string => {
    let root = key;
    for (let up = parent.get(root); up !== undefined && up !== root; up = parent.get(root)) {
      root = up;
    }
    parent.set(key, root);
    return root;
  };
  for (const { input } of operations) {
    const keys = model.keys(input);
    const root = findRoot(keys[0] ?? "");
    for (const other of keys.slice(1)) parent.set(findRoot(other), root);
  }
  const groups = new Map<string, Operation<I, O>[]>();
  for (const operation of operations) {
    const root = findRoot(model.keys(operation.input)[0] ?? "");
    const group = groups.get(root);
    if (group) {
      group.push(operation);
    } else {
      groups.set(root, [operation]);
    }
  }
  return groups;
}
