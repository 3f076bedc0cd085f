import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { kubectl } from "@flotilla/testing/clients.ts";
import { findNamespaces, useNamespaces } from "./kubeconfigs.ts";

test("the namespace is changed only in kubeconfigs that have the cluster's context, and a missing file is tolerated", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-kubeconfigs-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const [variables, other, missing] = ["own", "other", "missing"].map((name) => join(dir, name)) as [string, string, string];
  const text = (name: string) =>
    JSON.stringify({ apiVersion: "v1", kind: "Config", contexts: [{ name, context: { cluster: "a", user: "b" } }] });
  writeFileSync(variables, text("mine"));
  writeFileSync(other, text("theirs"));
  const config = { env: { PATH: dirname(kubectl()) }, kubeconfigs: [variables, other, missing] };
  assert.deepEqual(await findNamespaces(config, "mine"), { [variables]: "" });
  await useNamespaces(config, "mine", { [variables]: "lab" });
  assert.deepEqual(await findNamespaces(config, "mine"), { [variables]: "lab" });
});
