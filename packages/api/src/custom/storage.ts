/**
 * Converts custom resources between the version that a client uses and the one in which they are
 * stored.
 *
 *   writing   convert ──► prune by the stored version's schema
 *   reading   prune and default by the stored version's schema ──► convert ──► prune by the client's schema
 *
 * Reading prunes and defaults again, because the schema may have changed since the object was
 * written. The defaults of the client's version only apply to what the client sends.
 */
import type { StorageView } from "../definition.ts";
import { cloneJson, jsonEqual } from "../json-equal.ts";
import type { KubeObject } from "../types.ts";
import type { CustomResourceDefinition } from "./crd.ts";
import { defaultObject, pruneObject } from "./prune.ts";
import type { Structural } from "./structural.ts";

export type Convert = NonNullable<StorageView["convert"]>;

/** Returns the schema for an apiVersion, or undefined if the CRD no longer has this version. */
export type SchemaOf = (apiVersion: string | undefined) => Structural | undefined;

/**
 * Creates the view that converts custom resources between a served version and the storage version.
 * @param webhook converts objects if the definition has a webhook. Otherwise only their apiVersion
 *   changes
 */
export function createStorageView(
  { spec }: CustomResourceDefinition,
  version: string,
  getSchema: SchemaOf,
  webhook: Convert | undefined,
): StorageView {
  const stored = spec.versions.find(({ storage }) => storage)!.name;
  const apiVersion = `${spec.group}/${version}`;
  const storedVersion = `${spec.group}/${stored}`;

  /** Changes the object in place. */
  const prunedAs = (obj: KubeObject, targetVersion: string): KubeObject => {
    obj.apiVersion = targetVersion;
    pruneObject(getSchema(targetVersion)!, obj);
    return obj;
  };

  const refresh = (obj: KubeObject): KubeObject => {
    const copy = cloneJson(obj);
    const schema = getSchema(obj.apiVersion);
    if (!schema) return copy;
    pruneObject(schema, copy);
    defaultObject(schema, copy);
    return copy;
  };

  const pruning =
    (call: Convert): Convert =>
    async (objects, to) => {
      const converted = await call(objects, to);
      return converted.map((obj, index) =>
        obj === objects[index] ? obj : prunedAs(cloneJson(obj), `${spec.group}/${to}`),
      );
    };

  return {
    group: spec.group,
    resource: spec.names.plural,
    version: stored,
    toStored: (obj) =>
      obj.apiVersion === storedVersion ? obj : prunedAs(cloneJson(obj), storedVersion),
    fromStored(obj) {
      const view = refresh(obj);
      if (view.apiVersion !== apiVersion) return prunedAs(view, apiVersion);
      return jsonEqual(view, obj) ? obj : view;
    },
    ...(webhook ? { convert: pruning(webhook), refresh } : {}),
  };
}
