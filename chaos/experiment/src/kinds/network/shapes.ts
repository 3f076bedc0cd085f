/**
 * The partitions of Jepsen's nemeses (jepsen.nemesis: partition-random-node,
 * partition-random-halves, majorities-ring and bridge).
 */
import type { JsonSchema, Rule } from "@flotilla/api/custom/structural.ts";
import { type FaultContext, NoTargetError } from "../fault-kind.ts";
import { roleName } from "../roles.ts";
import { forbids } from "../rules.ts";
import { choice, withDescription } from "../schema.ts";

export type Shape = "isolate-one" | "majority-minority" | "ring" | "bridge";

export interface ShapeSpec {
  shape?: Shape;
  /** A role, whose holder is the first member. */
  around?: string;
}

/** Defines the shape of a partition. Its members are numbered from 0 to `count - 1`. */
interface Definition {
  membersMin: number;
  /** How many of the first members are cut off from a majority. */
  minority: (count: number) => number;
  /** Whether the link between the members a and b is cut, where a < b. */
  isCut: (a: number, b: number, count: number) => boolean;
  describe: (names: readonly string[]) => string;
}

const group = (names: readonly string[]): string => `{${names.toSorted().join(", ")}}`;
const largestMinority = (count: number): number => Math.floor((count - 1) / 2);

const twoSides = (membersMin: number, minority: Definition["minority"]): Definition => ({
  membersMin,
  minority,
  isCut: (a, b, count) => a < minority(count) && b >= minority(count),
  describe(names) {
    const size = minority(names.length);
    return `between ${group(names.slice(0, size))} and ${group(names.slice(size))}`;
  },
});

/**
 * Returns how many others each member of a ring reaches in either direction: as few as make a
 * majority together with itself.
 */
const reach = (count: number): number => Math.ceil(Math.floor(count / 2) / 2);

/**
 * With five members:
 *
 *   isolate-one          0 | 1 2 3 4
 *   majority-minority    0 1 | 2 3 4
 *   bridge               1 2 - 0 - 3 4             only 0 reaches both sides
 *   ring                 0 - 1 - 2 - 3 - 4 - 0     each reaches a majority, but no two the same one
 */
const SHAPES: Record<Shape, Definition> = {
  "isolate-one": twoSides(2, () => 1),
  "majority-minority": twoSides(3, largestMinority),
  ring: {
    membersMin: 4,
    minority: () => 0,
    isCut: (a, b, count) => Math.min(b - a, count - (b - a)) > reach(count),
    describe: (names) => `except along the ring ${names.join(", ")}`,
  },
  bridge: {
    membersMin: 3,
    minority: () => 0,
    isCut: (a, b, count) => a > 0 && a <= largestMinority(count) && b > largestMinority(count),
    describe: ([bridge, ...others]) =>
      `${twoSides(2, () => largestMinority(others.length + 1)).describe(others)}, with ${bridge} as a bridge`,
  },
};

export const SHAPE_FIELDS: Record<string, JsonSchema> = {
  shape: withDescription(
    "Partitions the targets from each other, in both directions. `isolate-one` cuts one off, `majority-minority` makes two sides, `bridge` makes two sides that both reach one target, and in a `ring` each target reaches another majority. The seed assigns the positions.",
    choice(...Object.keys(SHAPES)),
  ),
  around: roleName(
    "With `shape`: a role whose holder is the isolated target, is in the minority, or is the bridge.",
  ),
};

export const SHAPE_RULES: Rule[] = [
  forbids(
    "around",
    "!has(self.shape) || self.shape == 'ring'",
    "needs the shape isolate-one, majority-minority or bridge",
  ),
];

export interface Partition<T> {
  /** The members in the order of their positions, each with the members that it can't reach. */
  members: { member: T; unreachable: T[] }[];
  /** The members that can't reach a majority. */
  minority: T[];
  /** A description that follows the word "network", as in "network between {a} and {b, c}". */
  text: string;
}

/**
 * Arranges members in a shape. Their order decides their positions.
 * @throws NoTargetError if there are too few
 */
export function partition<T>(
  shape: Shape,
  members: readonly T[],
  getName: (member: T) => string,
): Partition<T> {
  const { membersMin, minority, isCut, describe } = SHAPES[shape];
  const names = members.map(getName);
  const count = members.length;
  if (count < membersMin) {
    throw new NoTargetError(
      `the shape ${shape} needs at least ${membersMin} targets, but has ${group(names)}`,
    );
  }
  return {
    members: members.map((member, a) => ({
      member,
      unreachable: members.filter(
        (_, b) => a !== b && isCut(Math.min(a, b), Math.max(a, b), count),
      ),
    })),
    minority: members.slice(0, minority(count)),
    text: describe(names),
  };
}

/**
 * Moves the first member that holds the role to the front.
 * @throws NoTargetError if none does
 */
export function holderFirst<T>(
  members: readonly T[],
  role: string,
  isHolder: (member: T) => boolean,
): T[] {
  const holder = members.find(isHolder);
  if (holder === undefined) {
    throw new NoTargetError(`the holder of the role ${role} is not among the targets`);
  }
  return [holder, ...members.filter((member) => member !== holder)];
}

/**
 * Restores the order that targets had when they were chosen, so that a resumed fault has the same
 * shape.
 */
export function inChosenOrder<T>(
  members: readonly T[],
  getId: (member: T) => string,
  { chosen = [] }: FaultContext,
): T[] {
  const position = (member: T) => chosen.findIndex(({ id }) => id === getId(member));
  return members.toSorted((a, b) => position(a) - position(b));
}
