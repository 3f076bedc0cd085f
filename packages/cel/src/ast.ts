/**
 * The syntax tree of an expression. The parser has already turned macros into nodes of their own.
 * `at` is a node's offset in the text in UTF-16 units.
 */
import type { Value } from "./values.ts";

export type Node =
  | { kind: "const"; at: number; value: Value }
  | { kind: "ident"; at: number; name: string }
  | { kind: "select"; at: number; operand: Node; field: string; optional: boolean }
  /** The expression has(operand.field). */
  | { kind: "test"; at: number; operand: Node; field: string }
  | { kind: "index"; at: number; operand: Node; index: Node; optional: boolean }
  /**
   * A call of a function, method or operator. Operators have the names of CEL's own tables: `_+_`,
   * `!_`, `@in`.
   */
  | { kind: "call"; at: number; name: string; target: Node | undefined; args: Node[] }
  | { kind: "and" | "or"; at: number; terms: Node[] }
  | { kind: "conditional"; at: number; test: Node; then: Node; otherwise: Node }
  | { kind: "list"; at: number; elements: { node: Node; optional: boolean }[] }
  | { kind: "map"; at: number; entries: { key: Node; value: Node; optional: boolean }[] }
  /** An object literal Name{field: value}. The caller of the compiler declares its type. */
  | { kind: "message"; at: number; name: string; fields: MessageField[] }
  | Comprehension
  | { kind: "bind"; at: number; name: string; value: Node; body: Node }
  | { kind: "optMap"; at: number; target: Node; name: string; body: Node; flat: boolean };

export interface MessageField {
  name: string;
  at: number;
  value: Node;
  optional: boolean;
}

export type Macro =
  | "all"
  | "exists"
  | "existsOne"
  | "map"
  | "filter"
  | "sortBy"
  | "transformList"
  | "transformMap"
  | "transformMapEntry";

export interface Comprehension {
  kind: "comprehension";
  at: number;
  macro: Macro;
  range: Node;
  /**
   * The variable for a list's element or a map's key. If there is a `second` variable, it stands
   * for a list's index or a map's key.
   */
  first: string;
  /** The variable for the element or value in macros with two variables. */
  second: string | undefined;
  /** The filter of map and the transforms. Only elements that meet it are processed. */
  test: Node | undefined;
  body: Node;
}
