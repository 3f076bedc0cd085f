/** The estimates for all functions that don't simply cost 1, by name. */
import { assert, hasAtLeast, type Indexes } from "@flotilla/base";
import { type CelType, typeText } from "../types.ts";
import {
  type CallCost,
  type CallEstimator,
  compareCost,
  getElement,
  patternCost,
  textCost,
} from "./calls.ts";
import type { Estimate } from "./estimate.ts";
import {
  addSizes,
  exactly,
  MAX,
  multiplySizes,
  ONE,
  plus,
  type Size,
  scaleCost,
  TRAVERSAL,
  times,
  upTo,
} from "./size.ts";

/**
 * The cost of one authorization check, which looks through roles and bindings. One expression can
 * afford two of them.
 */
const CHECK_COST = 350_000;
/** The longest IP address in bytes. */
const MAX_ADDRESS = 16;
/** The length of the longest regular expression that a named format uses. */
const MAX_FORMAT_PATTERN = 128;

type Overload = Parameters<CallEstimator>[1];

/**
 * Declares how many arguments an estimator needs. The type checker has already matched the call to
 * one of the function's overloads.
 */
function taking<N extends 1 | 2 | 3>(
  count: N,
  estimate: (args: readonly Estimate[] & Indexes<Estimate, N>, overload: Overload) => CallCost,
): CallEstimator {
  return (args, overload) => {
    assert(hasAtLeast(args, count), "a call has fewer arguments than its overload");
    return estimate(args, overload);
  };
}

const isNamed = (type: CelType | undefined, name: string): boolean =>
  type !== undefined && typeText(type) === name;
const isText = (name: string): boolean => name === "string" || name === "bytes";

/** Estimates the cost of a function that reads its whole first argument. */
const reads = taking(1, ([text]) => ({ cost: textCost(text) }));
/**
 * Estimates the cost of a function that reads its whole first argument and returns a text of the
 * same length.
 */
const rewrites = taking(1, ([text]) => ({ cost: textCost(text), size: text.size }));
/**
 * cel-go 0.26 only estimates text.matches(pattern), and not matches(text, pattern). A run is
 * charged for both.
 */
const matches = taking(2, ([text, pattern], { member }) => ({
  cost: member ? patternCost(text, pattern) : 1,
}));
const finds = taking(2, ([text, pattern]) => ({
  cost: patternCost(text, pattern),
  size: upTo(text.size.max),
}));
const compares = taking(2, (args, { parameters }) => ({
  cost: parameters.every((type) => isText(typeText(type))) ? compareCost(args[0], args[1]) : 1,
}));

/**
 * Estimates the cost of a function that looks at each element once. Strings and bytes cost more,
 * because comparing reads them.
 */
const walks = taking(1, ([list]) => {
  const { type, max } = getElement(list);
  if (!type) return { cost: textCost(list) }; // the indexOf of strings
  const each = isText(typeText(type)) ? plus(1, scaleCost(max ?? MAX, TRAVERSAL)) : 1;
  return { cost: times(list.size.max, each) };
});

/** The cost of the call itself and of a new list for the result. */
const NEW_LIST_COST = 11;
const makesList = (size: Size, factor = 1): CallCost => ({
  cost: plus(scaleCost(size.max, factor), NEW_LIST_COST),
  size,
});
/** Returns the value of a constant integer, or `otherwise` for any other expression. */
const numberOr = ({ literal }: Estimate, otherwise: number): number =>
  typeof literal === "bigint" ? Math.max(Number(literal), 0) : otherwise;

/**
 * Estimates the cost of sorting and of distinct, which compare all elements with one another.
 * cel-go also uses the number of comparisons as the size of the result.
 */
export const comparesAll = ({ size }: Estimate, item: CelType | undefined): CallCost =>
  makesList(multiplySizes(size, size), item && isText(typeText(item)) ? 2 + TRAVERSAL : 2);

/**
 * Returns the cost estimator for a set function. Sets are lists, and these functions search for
 * each element of one list in the other.
 */
const crosses = (factor: number): CallEstimator =>
  taking(2, ([a, b]) => ({ cost: plus(scaleCost(times(a.size.max, b.size.max), factor), 1) }));

const adds = taking(2, ([a, b], { result }) => {
  const size = addSizes(a.size, b.size);
  if (result.kind === "list") return { cost: 1, size };
  return isText(typeText(result)) ? { cost: scaleCost(size.max, TRAVERSAL), size } : { cost: 1 };
});

const replaces = taking(3, ([text, old, by]) => ({
  cost: textCost(text, 2 * TRAVERSAL),
  size: estimateReplacedSize(text.size, old.size, by.size),
}));

/**
 * Returns the range of possible lengths: with as many replacements as fit, each with the shortest
 * or longest texts.
 */
function estimateReplacedSize(text: Size, old: Size, by: Size): Size {
  // Replacing an empty text inserts the replacement around every character.
  const max =
    old.min === 0
      ? plus(times(plus(text.max, 1), by.max), text.max)
      : by.max <= old.min
        ? text.max
        : times(Math.ceil(text.max / old.min), by.max);
  const min =
    old.max === 0
      ? plus(times(plus(text.min, 1), by.min), text.min)
      : old.max <= by.min
        ? text.min
        : times(Math.ceil(text.min / old.max), by.min);
  return { min, max };
}

/** Splitting at "" returns every character. A constant limit restricts the number of parts. */
const splits = taking(1, ([text, , limit]) => {
  const bound =
    typeof limit?.literal === "bigint" && limit.literal >= 0n
      ? Number(limit.literal)
      : text.size.max;
  return { cost: textCost(text, 2 * TRAVERSAL), size: upTo(bound) };
});

const joins = taking(1, ([list, separator]) => {
  const { type, max = MAX } = getElement(list);
  // The elements of a value that isn't known to be a list count as empty.
  const items = multiplySizes(list.size, upTo(type ? max : 0));
  const between = { min: Math.max(list.size.min - 1, 0), max: Math.max(list.size.max - 1, 0) };
  const size = separator ? addSizes(items, multiplySizes(separator.size, between)) : items;
  return { cost: scaleCost(size.max, TRAVERSAL), size };
});

const contains = taking(2, ([text, part]) => ({ cost: times(textCost(text), textCost(part)) }));
const quotes = taking(1, ([text]) => ({
  cost: textCost(text),
  size: { min: plus(text.size.min, 2), max: plus(times(text.size.max, 2), 2) },
}));

/**
 * Returns the cost estimator for a function that compares two addresses. An argument that is a
 * string has to be parsed first.
 */
const containsAddress = (more: number): CallEstimator =>
  taking(2, (args, { parameters }) => ({
    cost: plus(
      scaleCost(2 * MAX_ADDRESS, TRAVERSAL) + more,
      isNamed(parameters[1], "string") ? textCost(args[1]) : 0,
    ),
  }));

/**
 * string(bytes) and bytes(string) read their whole argument. A character takes up to four bytes.
 */
const decodes = taking(1, (args, { parameters }) => {
  if (!isNamed(parameters[0], "bytes")) return { cost: 1 };
  const { min, max } = args[0].size;
  return { cost: textCost(args[0]), size: { min: Math.floor(min / 4), max } };
});
const encodes = taking(1, (args, { parameters }) => {
  if (!isNamed(parameters[0], "string")) return { cost: 1 };
  const { min, max } = args[0].size;
  return { cost: textCost(args[0]), size: { min, max: times(max, 4) } };
});

export const FUNCTIONS: ReadonlyMap<string, CallEstimator> = new Map<string, CallEstimator>([
  ["_+_", adds],
  ...["_<_", "_<=_", "_>_", "_>=_"].map((name) => [name, compares] as const),
  [
    "@in",
    taking(2, ([, range], { parameters }) => ({
      cost: parameters[1]?.kind === "list" ? range.size.max : 1,
    })),
  ],
  ["bytes", encodes],
  ["string", decodes],
  ["startsWith", taking(2, ([, part]) => ({ cost: textCost(part) }))],
  ["endsWith", taking(2, ([, part]) => ({ cost: textCost(part) }))],
  ["contains", contains],
  ["matches", matches],
  ["find", finds],
  ["findAll", finds],
  ["lowerAscii", rewrites],
  ["upperAscii", rewrites],
  ["substring", rewrites],
  ["trim", rewrites],
  ["reverse", taking(1, ([list]) => makesList(list.size))],
  ["replace", replaces],
  ["split", splits],
  ["join", joins],
  ["strings.quote", quotes],
  ["format", reads],
  ...["isSorted", "sum", "min", "max", "indexOf", "lastIndexOf"].map(
    (name) => [name, walks] as const,
  ),
  ["distinct", taking(1, ([list]) => comparesAll(list, undefined))],
  [
    "sort",
    taking(1, ([list], { parameters: [type] }) =>
      comparesAll(list, type?.kind === "list" ? type.element : undefined),
    ),
  ],
  [
    "slice",
    taking(3, ([list, from, to]) =>
      makesList(exactly(Math.max(numberOr(to, list.size.max) - numberOr(from, 0), 0))),
    ),
  ],
  ["flatten", taking(1, ([list, depth]) => makesList(list.size, depth ? numberOr(depth, MAX) : 1))],
  ["lists.range", taking(1, ([count]) => makesList(exactly(numberOr(count, MAX))))],
  ["sets.contains", crosses(1)],
  ["sets.intersects", crosses(1)],
  ["sets.equivalent", crosses(2)],
  ["url", rewrites],
  ...["isIP", "cidr", "isCIDR", "quantity", "isQuantity", "semver", "isSemver"].map(
    (name) => [name, reads] as const,
  ),
  [
    "ip",
    taking(1, (args, overload) =>
      typeText(args[0].type) === "string" ? reads(args, overload) : { cost: 1 },
    ),
  ],
  ["ip.isCanonical", taking(1, ([text]) => ({ cost: textCost(text, 2 * TRAVERSAL) }))],
  ["containsIP", containsAddress(0)],
  ["containsCIDR", containsAddress(scaleCost(MAX_ADDRESS, TRAVERSAL) + 1)],
  ["validate", taking(2, ([, text]) => ({ cost: times(textCost(text), MAX_FORMAT_PATTERN / 4) }))],
  ["check", () => ({ cost: CHECK_COST })],
  ["size", () => ({ cost: 1, size: ONE })],
]);
