import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { KeyValue } from "@flotilla/rpc/etcd/kv";
import { parseEncryptionConfig } from "./encryption/config.ts";
import { Transformer } from "./encryption/transformer.ts";
import { resourcePrefix } from "./keys.ts";
import { startStore } from "./testing/started-store.ts";

const SECRETS = resourcePrefix("secrets", "ns");
const rules = (...fills: number[]) => {
  const keys = fills.map((fill) => ({
    name: `key${fill}`,
    secret: Buffer.alloc(32, fill).toString("base64"),
  }));
  const resources = [{ resources: ["secrets"], providers: [{ aesgcm: { keys } }] }];
  const config = {
    kind: "EncryptionConfiguration",
    apiVersion: "apiserver.config.k8s.io/v1",
    resources,
  };
  return parseEncryptionConfig(JSON.stringify(config), seededRandom(1));
};
const toGroupResource = (resource: string) => ({ group: "", resource });
const lost = new Transformer(rules(2), toGroupResource);
const known = new Transformer(rules(1), toGroupResource);

/** Returns a Secret as etcd stores it. */
function value(name: string, revision: number, sealedBy = known): KeyValue {
  const plain = Buffer.from(
    JSON.stringify({ kind: "Secret", apiVersion: "v1", metadata: { name, namespace: "ns" } }),
  );
  const key = SECRETS + name;
  return KeyValue.create({
    key: Buffer.from(key),
    value: sealedBy.seal("secrets", key, plain),
    modRevision: revision,
    createRevision: 1,
  });
}

/** Starts a store that has key 1 on an etcd with these values at revision 10, and watches Secrets. */
async function startWith(t: TestContext, values: KeyValue[]) {
  const transformer = new Transformer(rules(1), toGroupResource);
  const { store, put, compact } = await startStore(t, { revision: 10, values, transformer });

  const cache = store.cache("secrets");
  const seen: string[] = [];
  cache.subscribe(store.revision, ({ type, entry }) =>
    seen.push(`${type} ${entry.name} ${entry.revision}`),
  );
  return { transformer, cache, seen, put, compact };
}

test("a value that can't be decrypted doesn't keep others from being updated after changes were lost", async (t) => {
  const { cache, seen, compact } = await startWith(t, [
    value("a", 2),
    value("bad", 3, lost),
    value("gone", 4),
  ]);
  await compact(50, [value("a", 40), value("bad", 3, lost), value("new", 41)]);
  assert.deepEqual(seen, ["MODIFIED a 40", "ADDED new 41", "DELETED gone 50"]);
  assert.deepEqual(
    Array.from(cache.readable(SECRETS), ({ name }) => name),
    ["a", "new"],
  );
  assert.throws(
    () => cache.get(`${SECRETS}bad`),
    /unable to transform key "\/registry\/secrets\/ns\/bad"/,
  );
  await compact(60, [value("a", 40), value("new", 41)]);
  assert.equal(cache.get(`${SECRETS}bad`), undefined, "it was deleted");
});

test("a list names all values that can't be read", async (t) => {
  const cut = { ...value("cut", 4), value: Buffer.from("k8s:enc:x") };
  const { cache } = await startWith(t, [value("a", 2), value("bad", 3, lost), cut]);
  assert.throws(() => [...cache.scan(SECRETS)], /ns\/bad.*ns\/cut/);
});

test("a change that another server encrypted with a new key becomes visible as soon as this server has the key", async (t) => {
  const { transformer, cache, seen, put } = await startWith(t, [value("a", 9), value("b", 8)]);
  put(value("b", 11, lost));
  put(value("a", 12));
  assert.deepEqual(seen, ["MODIFIED a 12"]);
  transformer.replace(rules(1, 2));
  assert.deepEqual(seen, ["MODIFIED a 12", "MODIFIED b 11"]);
  assert.equal(cache.get(`${SECRETS}b`)!.revision, 11);
});

test("a value that isn't JSON affects only its own object, even if a watch finds it first", async (t) => {
  const { store, put } = await startStore(t);
  const storageResource = resourcePrefix("pods", "ns");
  const pods = store.cache("pods");
  const putPod = (name: string, text: string, revision: number) =>
    put(
      KeyValue.create({
        key: Buffer.from(storageResource + name),
        value: Buffer.from(text),
        modRevision: revision,
      }),
    );

  const seen: string[] = [];
  for (let i = 0; i < 2; i++) pods.subscribe(1, ({ entry }) => seen.push(entry.name));
  putPod("cut", '{"metadata":{"name":"cut"', 2);
  putPod("bad", '{"metadata":{"name":"bad"},,}', 3);
  putPod("good", '{"metadata":{"name":"good"}}', 4);

  assert.deepEqual(seen, ["good", "good"]);
  assert.throws(
    () => pods.get(`${storageResource}bad`),
    /unable to decode key "\/registry\/pods\/ns\/bad"/,
  );
  assert.throws(
    () => pods.get(`${storageResource}cut`),
    /unable to decode key "\/registry\/pods\/ns\/cut"/,
  );
});
