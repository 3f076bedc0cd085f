import assert from "node:assert/strict";
import { test } from "node:test";
import { eventHook } from "./event-lease.ts";

test("events share leases, which are revoked after --event-ttl even if etcd renews them", async () => {
  let now_s = 0;
  const leases = new Map<string, number>();
  const store = {
    async grantLease(ttl_seconds: number) {
      leases.set(`granted at ${now_s}`, ttl_seconds);
      return `granted at ${now_s}`;
    },
    async revokeLease(id: string) {
      if (!leases.delete(id)) throw new Error("requested lease not found");
    },
  };
  const { lease } = eventHook(store, { monotonic: () => now_s * 1000 }, 100);
  for (; now_s < 1000; now_s++) await lease!({ apiVersion: "v1", kind: "Event", metadata: { name: "one" } });
  assert.deepEqual([...new Set(leases.values())], [105]);
  const ages = [...leases.keys()].map((id) => now_s - Number(id.split(" ").at(-1)));
  assert.ok(Math.max(...ages) >= 100 && Math.max(...ages) <= 115, `the oldest lease is ${Math.max(...ages)} s old`);
  assert.ok(leases.size >= 15 && leases.size <= 20, `${leases.size} leases`);
});
