import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "@flotilla/api";
import { apiError } from "@flotilla/api";
import type { ApiClient } from "./client.ts";
import { drainVerdict, evict } from "./eviction.ts";

const ownedBy = (kind: string) => ({
  ownerReferences: [{ apiVersion: "apps/v1", kind, name: "o", uid: "1", controller: true }],
});

const CASES: [string, Partial<Pod["metadata"]>, string, ReturnType<typeof drainVerdict>][] = [
  [
    "a mirror pod",
    { annotations: { "kubernetes.io/config.mirror": "x" }, ...ownedBy("Node") },
    "Running",
    "leave",
  ],
  ["a DaemonSet's pod", ownedBy("DaemonSet"), "Running", "leave"],
  ["a ReplicaSet's pod", ownedBy("ReplicaSet"), "Running", "evict"],
  ["a finished pod without an owner", {}, "Succeeded", "evict"],
  ["a running pod that nothing would recreate", {}, "Running", "refuse"],
];
for (const [what, metadata, phase, verdict] of CASES) {
  test(`${what}: ${verdict}`, () => {
    assert.equal(
      drainVerdict({ metadata: { name: "p", ...metadata }, status: { phase } } as Pod),
      verdict,
    );
  });
}

test("an eviction in a terminating namespace can be retried, unlike other forbidden ones", async () => {
  const evictWithCause = (reason: string) => {
    const error = apiError("Forbidden", "refused", { causes: [{ reason }] });
    const client = { createSubresource: () => Promise.reject(error) } as unknown as ApiClient;
    return evict(client, {
      metadata: { name: "db-0", namespace: "shop" },
      spec: { containers: [] },
    });
  };
  assert.equal(await evictWithCause("NamespaceTerminating"), "refused");
  await assert.rejects(evictWithCause("Other"), /refused/);
});
