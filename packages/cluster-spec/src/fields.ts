// What schema.ts declares about each field besides its type. `npm run gen` copies that into
// gen/fields.ts, so that the CLI knows its flags without loading zod.

import { isObject } from "@flotilla/api";
import type { FlagSyntax } from "./flag-patch.ts";
import { CLUSTER_FIELDS } from "./gen/fields.ts";

export interface FieldRules {
  /** The flag of `flotilla up` that sets the field, such as "--workers <n>". */
  flag?: string;
  /** The flag's description in `--help`. */
  help?: string;
  /** Names the parser for a flag whose text isn't simply the field's value. */
  syntax?: FlagSyntax;
  /** Whether `flotilla up` refuses to change the field in an existing cluster. */
  immutable?: boolean;
  /** The value of an immutable field that means the same as leaving it out. */
  unsetValue?: unknown;
  /** Whether a cluster file replaces this top-level field entirely, even if it doesn't have it. */
  resetByFile?: boolean;
  /**
   * Whether exported snapshots have the field. A clone takes it from an untrusted file, so
   * flotillad's `clusterHostAccess` must report any access to the host that it gives.
   */
  exported?: boolean;
}

export interface Field extends FieldRules {
  /** The field's path in the document, such as "networking.servicesPort". */
  path: string;
  /** The flag's key in `ClusterFlags`, such as "servicesPort". */
  flagKey?: string;
  /** The values that the flag accepts, if the field is an enumeration. */
  choices?: string[];
  /** The values that the flag accepts, if the field is an integer. */
  range?: { min: number; max: number };
}

/** Returns the name of a field's flag, such as "--workers", or else the field's path. */
export function getFlagName(path: string): string {
  const flag = CLUSTER_FIELDS.find((field) => field.path === path)?.flag;
  return flag?.split(" ")[0] ?? path;
}

/** Returns the value at a path such as "networking.servicesPort", or undefined if there is none. */
export function getField(document: object, path: string): unknown {
  let value: unknown = document;
  for (const key of path.split(".")) value = isObject(value) ? value[key] : undefined;
  return value;
}

/** Sets the value at a path, and creates the objects that lead to it. */
export function setField(document: Record<string, unknown>, path: string, value: unknown): void {
  const [key = "", ...rest] = path.split(".");
  if (rest.length === 0) {
    document[key] = value;
    return;
  }

  const child = isObject(document[key]) ? document[key] : {};
  setField(child, rest.join("."), value);
  document[key] = child;
}

/** Returns a document with only these fields. Fields without a value are left out. */
export function pickFields<T extends object>(document: T, fields: readonly Field[]): Partial<T> {
  const picked = {};
  for (const { path } of fields) {
    const value = getField(document, path);
    if (value !== undefined) setField(picked, path, value);
  }
  return picked;
}
