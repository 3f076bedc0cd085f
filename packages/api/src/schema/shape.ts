import type { StructType } from "./schema.ts";

/**
 * What server-side apply accepts as a single value. "untyped" takes every scalar, as in quantities,
 * times and port names.
 */
export type ScalarShape = "string" | "numeric" | "boolean" | "untyped";

/**
 * Describes how server-side apply divides a field among managers. An `atomic` value has its own
 * schema, but is owned as a unit.
 */
export type Shape =
  | { kind: "scalar"; type: ScalarShape }
  | { kind: "struct"; type: StructType; atomic: boolean }
  /**
   * An object of a custom resource. Its structural schema knows the members; undefined means that
   * there is no such member.
   */
  | {
      kind: "custom";
      member(name: string): Shape | undefined;
      named(name: string): boolean;
      atomic: boolean;
    }
  /** A value without a schema. Objects are divided into their members, and lists are not. */
  | { kind: "any"; atomic: boolean }
  | { kind: "map"; item: Shape; atomic: boolean }
  | { kind: "list"; item: Shape }
  | { kind: "set"; item: Shape }
  | { kind: "list-map"; item: Shape; keys: readonly string[]; findDefault(key: string): unknown };
