import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { parseClusterFile } from "./cluster-file.ts";
import { CLUSTER_SCHEMA } from "./schema.ts";

const ROOT = join(import.meta.dirname, "../../..");

for (const file of globSync(join(ROOT, "examples/clusters/**/*.yaml"))) {
  const text = readFileSync(file, "utf8");
  if (!/^kind: Cluster$/m.test(text)) continue;
  test(`${file.slice(ROOT.length + 1)} is a cluster file`, () => assert.ok(parseClusterFile(text, dirname(file)).machines));
}

test("every field is documented", () => {
  const page = readFileSync(join(ROOT, "docs/guides/configuration.md"), "utf8");
  const { nodes, networking, flags, ...others } = CLUSTER_SCHEMA["properties"];
  const fields = [others, nodes.items.properties, networking.properties, flags.properties].flatMap((properties) => Object.keys(properties));
  assert.deepEqual(
    fields.filter((field) => !new RegExp(`[\`.]${field}\``).test(page)),
    [],
  );
});
