import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, buildPod, MemoryStore, PODS } from "../testing/fixture.ts";
import { namespaceExists } from "./namespace-exists.ts";

test("a request for a namespace that doesn't exist is rejected", async () => {
  const store = new MemoryStore();
  const plugin = namespaceExists({ store });
  assert.match(await admit(plugin, PODS, buildPod({})), /namespaces "ns" not found/);
  assert.equal(await admit(plugin, { resource: "nodes" }, { metadata: {} }), "");
  store.seed("namespaces", { metadata: { name: "ns" } });
  assert.equal(await admit(plugin, PODS, buildPod({})), "");
});
