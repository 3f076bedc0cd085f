/**
 * The JSONPaths that CustomResourceDefinitions use, such as `.spec.replicas`, `.list[0]`, `['a']`, `*`, `..a`, `[0,1]` and
 * `.status.conditions[?(@.type=="Ready")].status`.
 */
import { wholeNumber } from "@flotilla/base";
import { jsonEqual } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";

type Step = (values: unknown[]) => unknown[];

/** Returns the values that the path selects in an object, in their order. */
export type JsonPath = (root: unknown) => unknown[];

const NAME = /^\.?((?:[^.[\]\\'"()?@*\s]|\\.)+)/;
const QUOTED = /^\[(?:'((?:[^'\\]|\\.)*)'|"((?:[^"\\]|\\.)*)")\]/;
const INDEXES = /^\[(-?\d+(?:, *-?\d+)*)\]/;
const SLICE = /^\[(-?\d*):(-?\d*)(?::(\d+))?\]/;
const WILD = /^(?:\.?\*|\[\*\])/;
const FILTER = /^\[\?\(\s*@((?:\.[^.\s=!<>()]+|\[[^\]]+\])*)\s*(?:(==|!=|<=|>=|<|>)\s*("[^"]*"|'[^']*'|[^\s)]+))?\s*\)\]/;

/**
 * Parses a JSONPath.
 * @throws Error that says what is not understood
 */
export function parseJsonPath(text: string): JsonPath {
  // Each of these steps visits everything below each value, so several of them would multiply the work.
  if (text.indexOf("..") !== text.lastIndexOf("..")) throw new Error(`invalid multiple recursive descent in ${text}`);
  const steps: Step[] = [];
  let rest = text.replace(/^\$/, "");
  while (rest !== "" && rest !== ".") {
    const [step, length] = nextStep(rest, text);
    steps.push(step);
    rest = rest.slice(length);
  }
  return (root) => steps.reduce<unknown[]>((values, step) => step(values), [root]);
}

function nextStep(rest: string, whole: string): [Step, number] {
  if (rest.startsWith("..")) return [(values) => values.flatMap(containersIn), 2];
  const wild = WILD.exec(rest);
  if (wild)
    return [
      (values) => values.flatMap((value) => (Array.isArray(value) ? value : isObject(value) ? Object.values(value) : [])),
      wild[0].length,
    ];
  const filter = FILTER.exec(rest);
  if (filter) return [filterStep(filter), filter[0].length];
  const indexes = INDEXES.exec(rest);
  if (indexes) {
    const itemsAt = (values: unknown[], at: string) =>
      values.flatMap((value) => (Array.isArray(value) ? present(value.at(Number(at))) : []));
    return [(values) => indexes[1]!.split(",").flatMap((at) => itemsAt(values, at)), indexes[0].length];
  }
  const slice = SLICE.exec(rest);
  if (slice) return [sliceStep(slice), slice[0].length];
  const name = NAME.exec(rest) ?? QUOTED.exec(rest);
  if (!name)
    throw new Error(
      `unrecognized character in action: U+${rest.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")} '${rest[0]}' in ${whole}`,
    );
  const field = (name[1] ?? name[2]!).replace(/\\(.)/g, "$1");
  return [
    (values) => values.flatMap((value) => (isObject(value) && Object.hasOwn(value, field) ? present(value[field]) : [])),
    name[0].length,
  ];
}

const present = (value: unknown): unknown[] => (value === undefined ? [] : [value]);

/** Returns a list or an object, and all lists and objects inside of it. */
const containersIn = (value: unknown): unknown[] =>
  typeof value === "object" && value !== null ? [value, ...Object.values(value).flatMap(containersIn)] : [];

function sliceStep([, from, to, by]: RegExpExecArray): Step {
  return (values) =>
    values.flatMap((value) => {
      if (!Array.isArray(value)) return [];
      const part = value.slice(from ? Number(from) : undefined, to ? Number(to) : undefined);
      return part.filter((_, index) => index % (Number(by) || 1) === 0);
    });
}

const COMPARISONS: Record<string, (a: any, b: any) => boolean> = {
  "==": jsonEqual,
  "!=": (a, b) => !jsonEqual(a, b),
  "<": (a, b) => a < b,
  "<=": (a, b) => a <= b,
  ">": (a, b) => a > b,
  ">=": (a, b) => a >= b,
};

function filterStep([, path, operator, literal]: RegExpExecArray): Step {
  const left = parseJsonPath(path ?? "");
  const compare = operator === undefined ? undefined : COMPARISONS[operator]!;
  const right = literal === undefined ? undefined : literalOf(literal);
  const keeps = (item: unknown): boolean => {
    const found = left(item);
    return compare ? found.some((value) => compare(value, right)) : found.length > 0;
  };
  return (values) => values.flatMap((value) => (Array.isArray(value) ? value.filter(keeps) : []));
}

function literalOf(text: string): unknown {
  if (/^["']/.test(text)) return text.slice(1, -1);
  if (text === "true" || text === "false") return text === "true";
  const number = Number(text);
  if (Number.isNaN(number)) return text;
  return Number.isInteger(number) && /^-?\d+$/.test(text) ? wholeNumber(BigInt(text)) : number;
}

/** Returns the names on a path, such as ["spec", "replicas"] for `.spec.replicas`. As in upstream, only dots have a meaning. */
export const simplePath = (text: string): string[] => text.replace(/^\./, "").split(".");

export function readPath(root: unknown, path: readonly string[]): unknown {
  let value = root;
  for (const name of path) value = isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
  return value;
}
