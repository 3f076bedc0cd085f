/**
 * Helpers for tests of validation. They prepare objects of built-in kinds as the API server does
 * before it stores them.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ResourceDefinition, WriteContext } from "../../definition.ts";
import { builtinDefinitions } from "../../definitions.ts";
import { cloneJson } from "../../json-equal.ts";
import { applyDefaults, beforeCreate, beforeUpdate } from "../../lifecycle.ts";
import { isApiError } from "../../status.ts";
import type { KubeObject } from "../../types.ts";

export type Tree = Record<string, unknown>;

const definitions = builtinDefinitions();
export const context: WriteContext = {
  nowMs: 0,
  newUid: () => "uid-1",
  randomSuffix: () => "xxxxx",
  namespace: "default",
};

export const getDefinition = (kind: string): ResourceDefinition =>
  definitions.all().findLast((def) => def.kind === kind)!;

/**
 * Returns `body` as an object with metadata and defaults. `body.name` becomes the object's name.
 */
export function make(kind: string, body: Tree): KubeObject {
  const def = getDefinition(kind);
  const { name, metadata, ...rest } = cloneJson(body) as { name?: string; metadata?: Tree };
  const object = {
    ...rest,
    metadata: {
      name: name ?? "x",
      ...(def.namespaced ? { namespace: "default" } : {}),
      ...metadata,
    },
  } as KubeObject;
  applyDefaults(def, object);
  return object;
}

/**
 * Returns the causes of an Invalid error as "field: message", or an empty list if there is no
 * error.
 */
export function collectCauses(act: () => unknown): string[] {
  try {
    act();
  } catch (error) {
    if (isApiError(error, "Invalid")) {
      return error.status.details!.causes!.map(({ field, message }) => `${field}: ${message}`);
    }
    throw error;
  }
  return [];
}

export const createCauses = (kind: string, body: Tree): string[] =>
  collectCauses(() => beforeCreate(getDefinition(kind), make(kind, body), context));

/** Adds one test per object: creating it must fail with exactly these causes ("field: message"). */
export function rejects(
  kind: string,
  rows: readonly (readonly [body: Tree, causes: string[]])[],
): void {
  for (const [body, causes] of rows) {
    test(`${kind}: ${causes[0]}`, () => assert.deepEqual(createCauses(kind, body), causes));
  }
}

/**
 * Updates an object with `change`. Returns the object, and the causes if validation rejects the
 * update.
 */
export function update(
  kind: string,
  body: Tree,
  change: (object: any) => void,
  subresource?: string,
): { object: any; causes: string[] } {
  const def = getDefinition(kind);
  const old = make(kind, body);
  beforeCreate(def, old, context);
  const object = cloneJson(old);
  change(object);
  applyDefaults(def, object);
  return {
    object,
    causes: collectCauses(() => beforeUpdate(def, subresource, object, old, context)),
  };
}
