import assert from "node:assert/strict";
import { test } from "node:test";
import { CLUSTER_FIELDS_FILE, formatClusterFields } from "../../tools/gen/cluster-fields.ts";
import { schemaSections } from "../../tools/gen/docs/schema.ts";
import { referencePages } from "../../tools/gen/docs.ts";
import { readText } from "../../tools/lib/repository.ts";

test("the generated reference pages are up to date", () => {
  const stale = [...referencePages()]
    .filter(([path, text]) => readText(path) !== text)
    .map(([path]) => path);
  assert.deepEqual(stale, [], "run npm run gen, or node tools/gen/docs.ts for only these pages");
});

test("the generated table of the cluster's fields is up to date", () => {
  assert.equal(readText(CLUSTER_FIELDS_FILE), formatClusterFields(), "run npm run gen");
});

test("a field without a description fails the generation", () => {
  const spec = {
    type: "object",
    description: "The spec.",
    properties: { size: { type: "integer" } },
  };
  assert.throws(
    () => schemaSections("Thing", { type: "object", properties: { spec } }),
    /spec\.size of the Thing file has no description/,
  );
});
