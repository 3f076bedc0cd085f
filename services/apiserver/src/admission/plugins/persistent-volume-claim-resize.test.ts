import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, MemoryStore } from "../testing/fixture.ts";
import { persistentVolumeClaimResize } from "./persistent-volume-claim-resize.ts";

test("a claim may only grow if it is bound and its class can expand volumes", async () => {
  const store = new MemoryStore().seed(
    "storageclasses",
    { metadata: { name: "fix" } },
    { metadata: { name: "wide" }, allowVolumeExpansion: true },
  );
  const claim = (storage: string, storageClassName: string | undefined, phase = "Bound") => ({
    metadata: { name: "x" },
    spec: { storageClassName, resources: { requests: { storage } } },
    status: { phase },
  });
  const update = { resource: "persistentvolumeclaims", operation: "UPDATE" as const };
  const plugin = persistentVolumeClaimResize({ store });

  assert.equal(await admit(plugin, update, claim("2Gi", "wide"), claim("1Gi", "wide")), "");
  assert.equal(await admit(plugin, update, claim("1024Mi", "fix"), claim("1Gi", "fix")), "");
  assert.match(
    await admit(plugin, update, claim("2Gi", "wide"), claim("1Gi", undefined)),
    /must support resize/,
  );
  assert.match(
    await admit(plugin, update, claim("2Gi", "fix"), claim("1Gi", "fix")),
    /must support resize/,
  );
  assert.match(
    await admit(plugin, update, claim("2Gi", "wide"), claim("1Gi", "wide", "Pending")),
    /Only bound persistent volume claims/,
  );
});
