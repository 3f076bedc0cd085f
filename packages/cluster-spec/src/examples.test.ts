import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { parseClusterFile } from "./cluster-file.ts";

const ROOT = join(import.meta.dirname, "../../..");

for (const file of globSync(join(ROOT, "examples/clusters/**/*.yaml"))) {
  const text = readFileSync(file, "utf8");
  if (!/^kind: Cluster$/m.test(text)) continue;
  test(`${file.slice(ROOT.length + 1)} is a cluster file`, () =>
    assert.ok(parseClusterFile(text, dirname(file)).document.nodes));
}
