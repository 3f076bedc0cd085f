// Requires: kubectl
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
  const [ownFile, other, missing] = ["own", "other", "missing"].map((name) => join(dir, name)) as [
    string,
    string,
    string,
  ];
  const text = (name: string) =>
    JSON.stringify({
      apiVersion: "v1",
      kind: "Config",
      contexts: [{ name, context: { cluster: "a", user: "b" } }],
    });
  writeFileSync(ownFile, text("mine"));
  writeFileSync(other, text("theirs"));
  const config = { env: { PATH: dirname(kubectl()) }, kubeconfigs: [ownFile, other, missing] };
  assert.deepEqual(await findNamespaces(config, "mine"), { [ownFile]: "" });
  await useNamespaces(config, "mine", { [ownFile]: "lab" });
  assert.deepEqual(await findNamespaces(config, "mine"), { [ownFile]: "lab" });
});
