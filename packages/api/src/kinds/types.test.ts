import assert from "node:assert/strict";
import { test } from "node:test";
import type { ResourceDefinition } from "../definition.ts";
import { builtinDefinitions } from "../definitions.ts";
import { getApiVersion, type ResourceType } from "../resource-type.ts";
import * as handles from "./types.ts";

const describeType = (type: ResourceType<unknown>) =>
  `${getApiVersion(type)} ${type.resource} ${type.kind} ${type.namespaced}`;

/**
 * Returns whether objects are stored under this name. Clients can list, watch and delete such
 * objects.
 */
function isStored({ group, version, resource, storage, verbs }: ResourceDefinition): boolean {
  const isStorageVersion =
    storage?.group === group && storage.resource === resource && storage.version === version;
  return (
    isStorageVersion && (["delete", "list", "watch"] as const).every((verb) => verbs.includes(verb))
  );
}

test("every kind has a handle, which knows whether its objects are stored", () => {
  const named = (Object.values(handles) as ResourceType[]).map(
    (type) => `${describeType(type)} ${type.stored !== false}`,
  );
  const defined = builtinDefinitions().all();
  assert.deepEqual(
    named.sort(),
    defined.map((definition) => `${describeType(definition)} ${isStored(definition)}`).sort(),
  );
});
