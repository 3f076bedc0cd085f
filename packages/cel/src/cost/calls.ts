/**
 * Estimates the cost of calls: of their arguments, and of the function itself, which depends on the
 * arguments' sizes. The numbers come from cel-go and Kubernetes' libraries.
 */
import type { Node } from "../ast.ts";
import type { Overload } from "../functions.ts";
import { type CelType, typeText } from "../types.ts";
import { type Estimate, type Estimator, inner } from "./estimate.ts";
import { FUNCTIONS } from "./functions.ts";
import { eitherSize, MAX, PATTERN, plus, type Size, scaleCost, TRAVERSAL, times } from "./size.ts";

/** The cost of a call without its arguments. */
export interface CallCost {
  cost: number;
  size?: Size | undefined;
}

/** Estimates a call. If there is a receiver, it is the first element of `args`. */
export type CallEstimator = (args: readonly Estimate[], overload: Overload) => CallCost;

export const textCost = ({ size }: Estimate, factor = TRAVERSAL): number =>
  scaleCost(size.max, factor);
/**
 * Returns the cost of matching: the text is read once, and the work for each character is in
 * proportion to the pattern's length.
 */
export const patternCost = (text: Estimate, pattern: Estimate): number =>
  times(scaleCost(plus(text.size.max, 1), TRAVERSAL), scaleCost(pattern.size.max, PATTERN));
/** Returns the cost of comparing two values. It ends at the latest with the shorter one. */
export const compareCost = (a: Estimate, b: Estimate): number =>
  scaleCost(Math.min(a.size.max, b.size.max), TRAVERSAL);

export function estimateCall(
  estimator: Estimator,
  node: Extract<Node, { kind: "call" }>,
): Estimate {
  const resolved = estimator.checked.calls.get(node);
  const receiver = node.target && !resolved?.namespaced ? [node.target] : [];
  const args = [...receiver, ...node.args].map((arg) => estimator.estimate(arg));
  const argsCost = args.reduce((sum, arg) => plus(sum, arg.cost), 0);
  const [left, right] = args;
  if (node.name === "dyn" && left) {
    return estimator.newValue(node, plus(argsCost, 1), left.size, left.entries);
  }
  if ((node.name === "_==_" || node.name === "_!=_") && left && right) {
    return estimator.newValue(node, plus(argsCost, equalityCost(left, right)));
  }
  if (!resolved) return estimator.newValue(node, argsCost);
  // If only the values decide about the overload, the most expensive one counts.
  let [cost, size]: [number, Size | undefined] = [0, undefined];
  for (const overload of resolved.overloads) {
    const found = FUNCTIONS.get(resolved.name)?.(args, overload) ?? { cost: 1 };
    cost = Math.max(cost, found.cost);
    if (found.size) size = size ? eitherSize(size, found.size) : found.size;
  }
  return estimator.newValue(
    node,
    plus(argsCost, cost),
    size,
    estimateConcatEntries(resolved.name, args),
  );
}

/**
 * Returns the cost of comparing two values. For the libraries' own types it is constant, except for
 * URLs.
 */
function equalityCost(a: Estimate, b: Estimate): number {
  if (a.type.kind !== "opaque" || typeText(a.type) !== typeText(b.type)) return compareCost(a, b);
  if (a.type.name === "kubernetes.URL" && b.size.max < MAX) return textCost(b);
  return OPAQUE_EQUALITY[a.type.name] ?? 1;
}

const OPAQUE_EQUALITY: Record<string, number> = { "kubernetes.NamedFormat": 7 };

/** Returns the sizes of the elements of a + b, which contains the elements of both. */
function estimateConcatEntries(name: string, [a, b]: readonly Estimate[]): Estimate["entries"] {
  if (name !== "_+_" || !a?.entries || !b?.entries) return undefined;
  return {
    key: eitherSize(a.entries.key, b.entries.key),
    value: eitherSize(a.entries.value, b.entries.value),
  };
}

/**
 * Returns the type and the greatest size of a list's elements. Each is undefined if it is unknown.
 * As in Kubernetes' libraries, only a declaration can limit the size, even if the expression itself
 * creates the list.
 */
export function getElement({ declared, type }: Estimate): {
  type: CelType | undefined;
  max: number | undefined;
} {
  const of = declared && inner(declared);
  const max = of && "maxSize" in of ? of.maxSize : undefined;
  return { type: type.kind === "list" ? type.element : undefined, max };
}
