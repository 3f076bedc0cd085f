import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "../types.ts";
import type { CustomResourceDefinition } from "./crd.ts";
import { customDefinitions } from "./definition.ts";
import { createCrd, deps } from "./testing/crd.ts";

const version = (name: string) => {
  const properties = { both: { type: "integer" }, [name]: { type: "integer", default: 7 } };
  return {
    name,
    served: true,
    storage: name === "v1",
    schema: { openAPIV3Schema: { type: "object", properties } },
  };
};
const thing = (name: string, fields: object) => ({
  apiVersion: `example.com/${name}`,
  kind: "Thing",
  metadata: { name: "x" },
  ...fields,
});

/** Returns how the version v2 is stored as v1. */
function storageOfV2(
  strategy: string,
  convert: (objects: readonly KubeObject[]) => Promise<readonly KubeObject[]> = deps.converter(),
) {
  const crd = createCrd({});
  const spec = { ...crd.spec, versions: [version("v1"), version("v2")], conversion: { strategy } };
  return customDefinitions({ ...crd, spec } as CustomResourceDefinition, {
    ...deps,
    converter: () => convert,
  })[1]!.storage!;
}

test("only the fields of the stored version are stored, and reading doesn't add the defaults of another version", () => {
  const { toStored, fromStored } = storageOfV2("None");
  assert.deepEqual(toStored!(thing("v2", { both: 1, v2: 2 })), thing("v1", { both: 1 }));
  assert.deepEqual(fromStored!(thing("v1", { both: 1 })), thing("v2", { both: 1 }));
});

test("a conversion webhook receives the storage version's defaults, and its response is pruned", async () => {
  const { refresh, convert } = storageOfV2("Webhook", async () => [
    thing("v2", { both: 1, unknown: 2 }),
  ]);
  assert.deepEqual(refresh!(thing("v1", { unknown: 1 })), thing("v1", { v1: 7 }));
  assert.deepEqual(await convert!([thing("v1", {})], "v2"), [thing("v2", { both: 1 })]);
});
