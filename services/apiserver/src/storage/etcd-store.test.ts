import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { RangeResponse, TxnResponse } from "@flotilla/rpc/etcd";
import { KeyValue } from "@flotilla/rpc/etcd/kv";
import { FakeClock } from "@flotilla/testing";
import { EtcdStore } from "./etcd-store.ts";
import { resourcePrefix } from "./keys.ts";

const KEY = `${resourcePrefix("pods", "ns")}a`;
const pod = (uid: string, more: object = {}) =>
  Buffer.from(JSON.stringify({ metadata: { name: "a", uid }, ...more }));

/** Creates a pod while etcd has `found` under its key, which it got at revision 7. */
async function create(attempts: number, found: Buffer): Promise<string> {
  const store = new EtcdStore(new FakeClock(), silentLogger, {
    servers: ["http://unused:1"],
    tls: {},
  });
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
  store["client"].txn = async () => ({ response, attempts });
  const result = await store.swap(KEY, 0, pod("mine"));
  return result.ok
    ? `created at ${result.entry.revision}`
    : `exists at ${result.current?.revision}`;
}

test("a retried create recognizes its own object, even if a controller has changed it since", async () => {
  const bound = pod("mine", { spec: { nodeName: "n" } });
  assert.equal(await create(2, pod("mine")), "created at 9");
  assert.equal(await create(2, bound), "created at 7");
  assert.equal(await create(2, pod("other")), "exists at 9");
  assert.equal(await create(1, bound), "exists at 9");
});

test("a change stays in the watch cache for 75 to 150 seconds", async () => {
  const clock = new FakeClock();
  const store = new EtcdStore(clock, silentLogger, { servers: ["http://unused:1"], tls: {} });
  const sink = store["feed"]["sink"];
  for (let modRevision = 1; modRevision <= 300; modRevision++) {
    sink.put(KeyValue.create({ key: Buffer.from(KEY), value: pod("mine"), modRevision }));
  }

  const forgotten: number[] = [];
  for (const waitMs of [75_000, 74_000, 1_000]) {
    await clock.advance(waitMs);
    sink.reached(300);
    forgotten.push(store.cache("pods").forgottenRevision);
  }

  assert.deepEqual(forgotten, [0, 0, 200]);
});

test("etcd's history stands in for recent changes and for Events, but not for what has aged out", async () => {
  const store = new EtcdStore(new FakeClock(), silentLogger, {
    servers: ["http://unused:1"],
    tls: {},
    maxHistory: 100,
  });
  const reads = mock.method(store["historyReads"], "runExclusive", async () => {});
  const asksEtcd = async (resource: string) => {
    reads.mock.resetCalls();
    await store.backfillHistory(resource, 5);
    return reads.mock.callCount() > 0;
  };

  for (const resource of ["pods", "events"]) {
    const key = Buffer.from(`${resourcePrefix(resource, "ns")}a`);
    for (let modRevision = 1; modRevision <= 300; modRevision++) {
      store["feed"]["sink"].put(KeyValue.create({ key, value: pod("mine"), modRevision }));
    }

    store.cache(resource).ageHistory();
    assert.ok(await asksEtcd(resource));
    store.cache(resource).ageHistory();
    assert.equal(await asksEtcd(resource), resource === "events");
  }
});
