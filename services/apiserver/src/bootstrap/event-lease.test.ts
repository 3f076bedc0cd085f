import assert from "node:assert/strict";
import { test } from "node:test";
import { eventHook } from "./event-lease.ts";

test("events share leases, which are revoked after --event-ttl even if etcd renews them", async () => {
  let nowSeconds = 0;
  const leases = new Map<string, number>();
  const store = {
    async grantLease(ttlSeconds: number) {
      leases.set(`granted at ${nowSeconds}`, ttlSeconds);
      return `granted at ${nowSeconds}`;
    },
    async revokeLease(id: string) {
      if (!leases.delete(id)) throw new Error("requested lease not found");
    },
  };
  const { lease } = eventHook(store, { monotonic: () => nowSeconds * 1000 }, 100);
  for (; nowSeconds < 1000; nowSeconds++) {
    await lease!({ apiVersion: "v1", kind: "Event", metadata: { name: "one" } });
  }
  assert.deepEqual([...new Set(leases.values())], [105]);
  const ages = [...leases.keys()].map((id) => nowSeconds - Number(id.split(" ").at(-1)));
  assert.ok(
    Math.max(...ages) >= 100 && Math.max(...ages) <= 115,
    `the oldest lease is ${Math.max(...ages)} s old`,
  );
  assert.ok(leases.size >= 15 && leases.size <= 20, `${leases.size} leases`);
});
