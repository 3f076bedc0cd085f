import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { type TxnRequest, TxnResponse } from "@flotilla/rpc/etcd";
import { KeyValue } from "@flotilla/rpc/etcd/kv";
import { FakeClock } from "@flotilla/testing";
import { createEncryption } from "./encryption/create.ts";
import type { Transformer } from "./encryption/transformer.ts";
import { migrateKeys } from "./key-migration.ts";
import { ETCD_PREFIX, resourceOfKey } from "./keys.ts";

type Contents = Record<string, string>;

/** Runs one migration. Keys are given and returned without the prefix of API servers. */
async function migrate(before: Contents, transformer?: Transformer) {
  const after = { ...before };
  let isCompacted = false;
  const toPath = (key: Buffer) => key.toString().replace(new RegExp(`^${ETCD_PREFIX}`), "");
  const client = {
    async txn({ success }: TxnRequest) {
      for (const { request } of success) {
        if (request?.$case === "requestDeleteRange") delete after[toPath(request.value.key)];
        if (request?.$case === "requestPut") {
          after[toPath(request.value.key)] = request.value.value.toString("latin1");
        }
      }
      return { response: TxnResponse.create({ header: { revision: 9 } }), attempts: 1 };
    },
    async compact() {
      isCompacted = true;
    },
  };
  const values = Object.entries(before).map(([path, value]) =>
    KeyValue.create({ key: Buffer.from(ETCD_PREFIX + path), value: Buffer.from(value, "latin1") }),
  );

  const clock = new FakeClock();
  const migration = migrateKeys({ client, clock, log: silentLogger, transformer }, values);
  clock.advance(60_000);
  const found = await migration;
  return { found, after, isCompacted };
}

const CRD = "customresourcedefinitions/widgets.example.com";
const KEYS = [
  ["nodes", "nodes/a", "minions/a"],
  ["services", "services/default/a", "services/specs/default/a"],
  ["services", "services/specs/a", "services/specs/specs/a"],
  ["endpoints", "endpoints/default/a", "services/endpoints/default/a"],
  ["ingresses", "ingresses/default/a", "ingress/default/a"],
  ["replicationcontrollers", "replicationcontrollers/default/a", "controllers/default/a"],
  ["apiservices", "apiservices/v1.apps", "apiregistration.k8s.io/apiservices/v1.apps"],
  ["customresourcedefinitions", CRD, `apiextensions.k8s.io/${CRD}`],
  ["example.com/widgets", "example.com.widgets/default/a", "example.com/widgets/default/a"],
  ["example.com/widgets", "example.com.widgets/a", "example.com/widgets/a"],
  ["pods", "pods/default/a", "pods/default/a"],
] as const;

test("objects move to upstream's keys once, wherever an earlier attempt was interrupted", async () => {
  const createContents = (moved: number) =>
    Object.fromEntries(KEYS.map(([, from, to], index) => [index < moved ? to : from, to]));
  const after = createContents(KEYS.length);

  for (let moved = 0; moved < KEYS.length - 1; moved++) {
    assert.deepEqual(await migrate(createContents(moved)), {
      found: true,
      after,
      isCompacted: true,
    });
  }
  assert.deepEqual(await migrate(after), { found: false, after, isCompacted: false });
  for (const [resource, , path] of KEYS) assert.equal(resourceOfKey(ETCD_PREFIX + path), resource);
});

test("nothing moves while an API server of an earlier version holds its lease", async () => {
  const before = { "nodes/a": "{}", "masterleases/10.0.0.1": "{}" };
  assert.deepEqual(await migrate(before), { found: true, after: before, isCompacted: false });

  const { after } = await migrate({ ...before, "masterleases/10.0.0.1": '{"subsets":[]}' });
  assert.equal(after["minions/a"], "{}");
});

test("an object with both keys loses neither value", async () => {
  const { after } = await migrate({ "nodes/a": "old", "minions/a": "new" });
  assert.deepEqual(after, { "minions/a": "new", "/flotilla/superseded/0/registry/nodes/a": "old" });
});

test("encrypted values are encrypted for their new keys, and nothing moves without the secret", async () => {
  const keys = [{ name: "a", secret: Buffer.alloc(32).toString("base64") }];
  const text = JSON.stringify({
    kind: "EncryptionConfiguration",
    apiVersion: "apiserver.config.k8s.io/v1",
    resources: [{ resources: ["widgets.example.com"], providers: [{ aesgcm: { keys } }] }],
  });
  const deps = { clock: new FakeClock(), random: seededRandom(1), log: silentLogger };
  const { transformer } = createEncryption(deps, { path: "", text, reload: false })!;
  const [resource, from, to] = KEYS[8];
  const sealed = transformer.seal(resource, ETCD_PREFIX + from, Buffer.from("{}"));
  const before = { [CRD]: "{}", [from]: sealed.toString("latin1") };

  assert.deepEqual((await migrate(before)).after, before);

  const moved = Buffer.from((await migrate(before, transformer)).after[to]!, "latin1");
  assert.equal(transformer.open(resource, ETCD_PREFIX + to, moved).value.toString(), "{}");
});
