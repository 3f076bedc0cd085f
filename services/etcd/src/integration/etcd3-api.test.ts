import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import * as rpc from "@flotilla/rpc/etcd";
import * as election from "@flotilla/rpc/etcd/election";
import * as lock from "@flotilla/rpc/etcd/lock";
import { until } from "@flotilla/testing";
import { EtcdClient, waitForLeader } from "../testing/client.ts";
import { EtcdCluster } from "../testing/processes.ts";
import {
  assertRejected,
  b,
  Clients,
  callUnary,
  getKeys,
  type Method,
  put,
  range,
} from "./calls.ts";

// These tests cover features of etcd 3.5 that etcdctl 3.4 and the package etcd3 don't use: options
// of ranges and watches, locks and elections.
let cluster: EtcdCluster;
let clients: Clients;

before(async () => {
  cluster = await EtcdCluster.start("source", 1);
  const etcd = new EtcdClient(cluster.members[0]!.clientUrl);
  await waitForLeader([etcd]);
  etcd.close();
  clients = new Clients(cluster.members[0]!.clientUrl);
});

after(async () => {
  clients.close();
  await cluster.destroy();
});

test("ranges can be filtered by revision, counted and sorted", async () => {
  const kv = clients.of(rpc.KVService);
  const revisions: number[] = [];
  for (const key of ["r/c", "r/a", "r/b"]) revisions.push(await put(kv, key, key));
  const last = await put(kv, "r/c", "again");

  const all = { key: b("r/"), rangeEnd: b("r0") };
  assert.deepEqual(getKeys(await range(kv, { ...all, minModRevision: revisions[1] })), [
    "r/a",
    "r/b",
    "r/c",
  ]);
  assert.deepEqual(getKeys(await range(kv, { ...all, maxModRevision: revisions[1] })), ["r/a"]);
  assert.deepEqual(getKeys(await range(kv, { ...all, maxCreateRevision: revisions[0] })), ["r/c"]);
  assert.deepEqual(
    getKeys(await range(kv, { ...all, minCreateRevision: revisions[1], maxModRevision: last - 1 })),
    ["r/a", "r/b"],
  );

  const limited = await range(kv, { ...all, minModRevision: revisions[1], limit: 1 });
  assert.deepEqual([getKeys(limited), limited.more, limited.count], [["r/a"], true, 3]);
  const counted = await range(kv, { ...all, countOnly: true, limit: 1 });
  assert.deepEqual([counted.kvs, counted.count], [[], 3]);

  assert.deepEqual(
    getKeys(await range(kv, { ...all, sortTarget: 3, sortOrder: 2, keysOnly: true })),
    ["r/c", "r/b", "r/a"],
  );
  assert.deepEqual(
    getKeys(await range(kv, { ...all, sortTarget: 1 })),
    ["r/a", "r/b", "r/c"],
    "by version, ascending unless told otherwise",
  );

  await assertRejected(range(kv, { ...all, sortOrder: 7 as 0 }), "invalidSortOption");
  await assertRejected(range(kv, { ...all, sortTarget: 9 as 0 }), "invalidSortOption");
});

test("a nested transaction is applied together with the outer one", async () => {
  const kv = clients.of(rpc.KVService);
  const op = (key: string, value: string) => ({
    request: {
      $case: "requestPut" as const,
      value: rpc.PutRequest.create({ key: b(key), value: b(value) }),
    },
  });
  const inner = rpc.TxnRequest.create({
    compare: [
      { key: b("nested/a"), target: 0, result: 0, targetUnion: { $case: "version", value: 0 } },
    ],
    success: [op("nested/b", "inner")],
    failure: [op("nested/b", "wrong")],
  });
  const outer = rpc.TxnRequest.create({
    success: [op("nested/a", "outer"), { request: { $case: "requestTxn", value: inner } }],
  });

  const result = await callUnary(kv, kv.txn as Method<rpc.TxnRequest, rpc.TxnResponse>, outer);
  const response = result.responses[1]!.response!;
  assert.ok(
    response.$case === "responseTxn" && response.value.succeeded,
    "compares see the state before the transaction",
  );

  const { kvs } = await range(kv, { key: b("nested/"), rangeEnd: b("nested0") });
  assert.deepEqual(
    kvs.map((k) => [k.value.toString(), k.modRevision]),
    [
      ["outer", result.header!.revision],
      ["inner", result.header!.revision],
    ],
  );
});

test("a lock waits for its predecessor, and leaves the queue when its caller cancels", async () => {
  const locks = clients.of(lock.LockService);
  const leases = clients.of(rpc.LeaseService);
  const kv = clients.of(rpc.KVService);

  const grant = async () =>
    (
      await callUnary(
        leases,
        leases.leaseGrant as Method<rpc.LeaseGrantRequest, rpc.LeaseGrantResponse>,
        { TTL: 60, ID: "0" },
      )
    ).ID;
  const acquire = (lease: string) =>
    callUnary(locks, locks.lock as Method<lock.LockRequest, lock.LockResponse>, {
      name: b("m"),
      lease,
    });
  const release = (key: Buffer) =>
    callUnary(locks, locks.unlock as Method<lock.UnlockRequest, lock.UnlockResponse>, { key });

  const one = await grant();
  const two = await grant();
  const three = await grant();
  const first = await acquire(one);
  assert.equal(first.key.toString(), `m/${BigInt(one).toString(16)}`);
  assert.deepEqual(
    (await acquire(one)).key,
    first.key,
    "locking again with the same lease returns the same key",
  );

  const second = acquire(two);
  await until(
    async () => (await range(kv, { key: b("m/"), rangeEnd: b("m0"), countOnly: true })).count === 2,
  );
  const third = acquire(three);
  await until(
    async () => (await range(kv, { key: b("m/"), rangeEnd: b("m0"), countOnly: true })).count === 3,
  );

  second.cancel();
  await assert.rejects(second);
  await until(
    async () => (await range(kv, { key: b("m/"), rangeEnd: b("m0"), countOnly: true })).count === 2,
  );

  await release(first.key);
  const { key } = await third;

  // Revoking the lease releases the lock.
  await callUnary(
    leases,
    leases.leaseRevoke as Method<rpc.LeaseRevokeRequest, rpc.LeaseRevokeResponse>,
    { ID: three },
  );
  assert.equal((await range(kv, { key })).count, 0);

  await assertRejected(acquire("123456"), "leaseNotFound");
  const own = await acquire("0");
  assert.equal(
    (await range(kv, { key: own.key })).count,
    1,
    "without a lease, the server grants one",
  );
  await release(own.key);
});

test("an election has one leader, which proclaims values and resigns, and observers see all of it", async () => {
  const elections = clients.of(election.ElectionService);
  const leases = clients.of(rpc.LeaseService);

  const grant = async () =>
    (
      await callUnary(
        leases,
        leases.leaseGrant as Method<rpc.LeaseGrantRequest, rpc.LeaseGrantResponse>,
        { TTL: 60, ID: "0" },
      )
    ).ID;
  const campaign = (lease: string, value: string) =>
    callUnary(
      elections,
      elections.campaign as Method<election.CampaignRequest, election.CampaignResponse>,
      {
        name: b("e"),
        lease,
        value: b(value),
      },
    );
  const leader = () =>
    callUnary(
      elections,
      elections.leader as Method<election.LeaderRequest, election.LeaderResponse>,
      { name: b("e") },
    );

  await assert.rejects(leader(), /election: no leader/);
  const received: string[] = [];
  const observer = elections.observe({ name: b("e") });
  observer.on("data", (r: election.LeaderResponse) => received.push(r.kv!.value.toString()));
  observer.on("error", () => {});

  const one = await grant();
  const two = await grant();
  const first = (await campaign(one, "alice")).leader!;
  assert.equal((await leader()).kv!.value.toString(), "alice");
  const second = campaign(two, "bob");

  const proclaim = (leaderKey: election.LeaderKey, value: string) =>
    callUnary(
      elections,
      elections.proclaim as Method<election.ProclaimRequest, election.ProclaimResponse>,
      {
        leader: leaderKey,
        value: b(value),
      },
    );
  const resign = (leaderKey: election.LeaderKey) =>
    callUnary(
      elections,
      elections.resign as Method<election.ResignRequest, election.ResignResponse>,
      { leader: leaderKey },
    );

  await until(() => received.includes("alice"));
  await proclaim(first, "alice says");
  await until(() => received.includes("alice says"));
  assert.deepEqual(
    (await campaign(one, "alice again")).leader,
    first,
    "the same candidate, another value",
  );
  await until(() => received.includes("alice again"));

  await resign(first);
  const bob = (await second).leader!;
  await until(() => received.at(-1) === "bob");
  await assert.rejects(proclaim(first, "too late"), /election: not leader/);
  await resign(first);
  assert.equal(
    (await leader()).kv!.value.toString(),
    "bob",
    "a former leader's resign has no effect",
  );

  await resign(bob);
  observer.cancel();
  assert.deepEqual(received, ["alice", "alice says", "alice again", "bob"]);
});

test("watches can have filters, their own ids and fragments", async () => {
  const kv = clients.of(rpc.KVService);
  const watches = clients.of(rpc.WatchService);
  const stream = watches.watch();
  const got: rpc.WatchResponse[] = [];
  stream.on("data", (r: rpc.WatchResponse) => got.push(r));
  stream.on("error", () => {});
  const create = (over: Partial<rpc.WatchCreateRequest>) =>
    stream.write({
      requestUnion: {
        $case: "createRequest",
        value: rpc.WatchCreateRequest.create({ key: b("f/"), rangeEnd: b("f0"), ...over }),
      },
    });
  create({ watchId: 7, filters: [0] });
  create({ watchId: 7 });
  create({ watchId: 8, filters: [1], prevKv: true });
  await until(() => got.length === 3);
  assert.deepEqual(
    got.map((r) => [r.watchId, r.created, r.canceled, r.cancelReason]),
    [
      [7, true, false, ""],
      [-1, true, true, "mvcc: duplicate watch ID provided on the WatchStream"],
      [8, true, false, ""],
    ],
  );
  await put(kv, "f/a", "1");
  await put(kv, "f/a", "2");
  await callUnary(
    kv,
    kv.deleteRange as Method<rpc.DeleteRangeRequest, rpc.DeleteRangeResponse>,
    rpc.DeleteRangeRequest.create({ key: b("f/a") }),
  );
  const events = (id: number) => got.filter((r) => r.watchId === id).flatMap((r) => r.events);
  await until(() => events(7).length === 1 && events(8).length === 2);
  assert.deepEqual([events(7)[0]!.type, events(8).map((e) => e.type)], [1, [0, 0]]);
  assert.equal(events(8)[1]!.prevKv!.value.toString(), "1");
  stream.write({ requestUnion: { $case: "cancelRequest", value: { watchId: 8 } } });
  await until(() => got.some((r) => r.watchId === 8 && r.canceled));

  // Five events of 900 kB don't fit into one message of 2 MB.
  const first = await put(kv, "big/0", "x".repeat(900_000));
  for (let i = 1; i < 5; i++) await put(kv, `big/${i}`, "x".repeat(900_000));
  create({ key: b("big/"), rangeEnd: b("big0"), watchId: 9, startRevision: first, fragment: true });
  await until(() => events(9).length === 5);
  const parts = got.filter((r) => r.watchId === 9 && r.events.length > 0);
  assert.ok(parts.length > 1);
  assert.deepEqual(parts.map((r) => r.fragment).at(-1), false);
  stream.end();
});
