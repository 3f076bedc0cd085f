import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { RangeResponse, TxnResponse } from "@flotilla/rpc/etcd";
import { KeyValue } from "@flotilla/rpc/etcd/kv";
import { resourcePrefix } from "./keys.ts";
import { startStore } from "./testing/started-store.ts";

const KEY = `${resourcePrefix("pods", "ns")}a`;
const pod = (uid: string, more: object = {}) =>
  Buffer.from(JSON.stringify({ metadata: { name: "a", uid }, ...more }));

/** Creates a pod while etcd has `found` under its key, which it got at revision 7. */
async function create(t: TestContext, attempts: number, found: Buffer): Promise<string> {
  const { client, store } = await startStore(t);
  const kv = KeyValue.create({
    key: Buffer.from(KEY),
    value: found,
    createRevision: 7,
    modRevision: 9,
  });
  const value = RangeResponse.create({ kvs: [kv] });
  const response = TxnResponse.create({
    succeeded: false,
    responses: [{ response: { $case: "responseRange", value } }],
  });
  client.txn = async () => ({ response, attempts });
  const result = await store.swap(KEY, 0, pod("mine"));
  return result.ok
    ? `created at ${result.entry.revision}`
    : `exists at ${result.current?.revision}`;
}

test("a retried create recognizes its own object, even if a controller has changed it since", async (t) => {
  const bound = pod("mine", { spec: { nodeName: "n" } });
  assert.equal(await create(t, 2, pod("mine")), "created at 9");
  assert.equal(await create(t, 2, bound), "created at 7");
  assert.equal(await create(t, 2, pod("other")), "exists at 9");
  assert.equal(await create(t, 1, bound), "exists at 9");
});

test("a change stays in the watch cache for 75 to 150 seconds", async (t) => {
  const { clock, store, put } = await startStore(t);
  for (let modRevision = 2; modRevision <= 300; modRevision++) {
    put(KeyValue.create({ key: Buffer.from(KEY), value: pod("mine"), modRevision }));
  }

  const forgotten: number[] = [];
  for (const waitMs of [75_000, 74_000, 1_000]) {
    await clock.advanceAsync(waitMs);
    // The caches age whenever etcd's revision advances.
    put(KeyValue.create({ key: Buffer.from("/other"), modRevision: store.revision + 1 }));
    forgotten.push(store.cache("pods").forgottenRevision);
  }

  assert.deepEqual(forgotten, [1, 1, 200]);
});

test("etcd's history stands in for recent changes and for Events, but not for what has aged out", async (t) => {
  for (const resource of ["pods", "events"]) {
    const { clock, client, store, put } = await startStore(t, { maxHistory: 100 });
    const key = Buffer.from(`${resourcePrefix(resource, "ns")}a`);
    for (let modRevision = 2; modRevision <= 300; modRevision++) {
      put(KeyValue.create({ key, value: pod("mine"), modRevision }));
    }

    // The fake etcd never replays its history, so a read times out and leaves the cache unchanged.
    const readsHistory = async () => {
      const watchCount = client.watches.length;
      await Promise.allSettled([store.backfillHistory(resource, 5), clock.advanceAsync(10_000)]);
      return client.watches.length > watchCount;
    };

    store.cache(resource).ageHistory();
    assert.ok(await readsHistory());
    store.cache(resource).ageHistory();
    assert.equal(await readsHistory(), resource === "events");
  }
});
