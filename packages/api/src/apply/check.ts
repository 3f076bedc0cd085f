/**
 * Checks an applied configuration against the schema, with the messages of upstream's
 * structured-merge-diff.
 */
import { hasLength } from "@flotilla/base";
import { MAX_MESSAGES, MAX_MESSAGES_CHARS } from "../limits.ts";
import { concat, goFormat, goType } from "../patch/go-format.ts";
import { isObject } from "../schema/conform.ts";
import type { Shape } from "../schema/shape.ts";
import { elementText } from "./field-set.ts";
import { itemElement, memberShape } from "./typed.ts";

/**
 * Returns a line for each of the first problems, such as `.spec.replicas: expected numeric (int or
 * float), got string`.
 * @param allowsDuplicates whether several list items may have the same key
 */
export function findProblems(
  shape: Shape,
  value: unknown,
  { allowsDuplicates = false }: { allowsDuplicates?: boolean } = {},
): string[] {
  const check = new Check(allowsDuplicates);
  check.value(shape, value, "");
  return check.problems;
}

class Check {
  readonly problems: string[] = [];
  private chars = 0;
  private readonly allowsDuplicates: boolean;

  constructor(allowsDuplicates: boolean) {
    this.allowsDuplicates = allowsDuplicates;
  }

  value(shape: Shape, value: unknown, path: string): void {
    if (value === null || value === undefined || this.isFull) return;
    switch (shape.kind) {
      case "scalar":
        for (const problem of scalarProblem(shape.type, value)) this.add(path, problem);
        return;
      case "any":
        return;
      case "list":
        if (!Array.isArray(value)) return this.add(path, `expected list, got ${goValue(value)}`);
        for (const [index, item] of value.entries()) {
          this.value(shape.item, item, `${path}[${index}]`);
        }
        return;
      case "set":
      case "list-map":
        if (!Array.isArray(value)) return this.add(path, `expected list, got ${goValue(value)}`);
        return this.items(shape, value, path);
      default:
        if (!isObject(value)) return this.add(path, `expected map, got ${goValue(value)}`);
        return this.members(shape, value, path);
    }
  }

  private members(shape: Shape, value: Record<string, unknown>, path: string): void {
    // Upstream stops at the first unknown field. Go's map order is unspecified, but usually starts
    // with the alphabetically first key.
    for (const name of Object.keys(value).sort()) {
      const member = memberShape(shape, name);
      if (!member) return this.add(`${path}.${name}`, "field not declared in schema");
      this.value(member, value[name], `${path}.${name}`);
    }
  }

  /**
   * Checks the items of a set or a list map. No two items may have the same key, since managers own
   * items by their keys.
   */
  private items(shape: Shape & { kind: "set" | "list-map" }, items: unknown[], path: string): void {
    const seen = new Set<string>();
    for (const [index, item] of items.entries()) {
      if (this.isFull) return;
      const wrong = shape.kind === "set" ? setItemError(item) : listMapItemError(shape, item);
      if (wrong !== undefined) return this.add(path, `element ${index}: ${wrong}`);
      const element = itemElement(shape, item);
      const text = elementText(element);
      if (seen.has(element) && !this.allowsDuplicates) {
        this.add(path, `duplicate entries for key ${text}`);
      }
      seen.add(element);
      this.value(shape.item, item, path + text);
    }
  }

  private get isFull(): boolean {
    return this.problems.length >= MAX_MESSAGES || this.chars >= MAX_MESSAGES_CHARS;
  }

  private add(path: string, problem: string): void {
    if (this.isFull) return;
    this.chars += path.length + problem.length;
    this.problems.push(path === "" ? problem : `${path}: ${problem}`);
  }
}

function listMapItemError(
  { keys, findDefault }: Shape & { kind: "list-map" },
  item: unknown,
): string | undefined {
  if (item === null) return "associative list with keys may not have a null element";
  if (!isObject(item)) return "associative list with keys may not have non-map elements";
  if (keys.some((key) => item[key] !== undefined || findDefault(key) !== undefined)) {
    return undefined;
  }
  const names = `[${keys.map((key) => JSON.stringify(key)).join(" ")}]`;
  return `associative list with keys has an element that omits all key fields ${names} (and doesn't have default values for any key fields)`;
}

function setItemError(item: unknown): string | undefined {
  if (item === null) return "associative list without keys has an element that's an explicit null";
  if (Array.isArray(item)) return "not supported: associative list with lists as elements";
  return isObject(item)
    ? "associative list without keys has an element that's a map type"
    : undefined;
}

function scalarProblem(type: string, value: unknown): string[] {
  const composite = typeof value === "object";
  if (type === "numeric" && typeof value !== "number" && typeof value !== "bigint") {
    return [`expected numeric (int or float), got ${goType(value)}`];
  }
  if (type === "string" && typeof value !== "string") {
    return [`expected string, got &value.valueUnstructured{Value:${goSyntax(value)}}`];
  }
  if (type === "boolean" && typeof value !== "boolean") {
    return [`expected boolean, got ${goValue(value)}`];
  }
  return type === "untyped" && composite ? [`expected any scalar, got ${goValue(value)}`] : [];
}

const goValue = (value: unknown): string => `&{${goFormat(value)}}`;

/** Formats a value like Go's `%#v`. */
function goSyntax(value: unknown): string {
  if (Array.isArray(value)) return `[]interface {}{${concat(value.map(goSyntax), ", ")}}`;
  if (!isObject(value)) return value === null ? "interface {}(nil)" : JSON.stringify(value);
  const members = Object.keys(value)
    .sort()
    .map((name) => `${JSON.stringify(name)}:${goSyntax(value[name])}`);
  return `map[string]interface {}{${concat(members, ", ")}}`;
}

/** Returns one problem as it is, and several problems as a list. */
export const problemText = (problems: readonly string[]): string =>
  hasLength(problems, 1)
    ? problems[0]
    : `errors:${problems.map((problem) => `\n  ${problem}`).join("")}`;
