import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { KeyValue } from "@flotilla/rpc/etcd/kv";
import { FakeClock } from "@flotilla/testing";
import { parseEncryptionConfig } from "./encryption/config.ts";
import { Transformer } from "./encryption/transformer.ts";
import { EtcdStore } from "./etcd-store.ts";
import { resourcePrefix } from "./keys.ts";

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
const groupResourceOf = (resource: string) => ({ group: "", resource });
const lost = new Transformer(rules(2), groupResourceOf);

/** A server that has key 1, and the values that etcd sends to it. */
function fixture() {
  const transformer = new Transformer(rules(1), groupResourceOf);
  const store = new EtcdStore(
    new FakeClock(),
    silentLogger,
    { servers: ["http://unused:1"], tls: {} },
    transformer,
  );

  const value = (name: string, revision: number, sealedBy = transformer): KeyValue => {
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
  };

  const cache = store.cache("secrets");
  const seen: string[] = [];
  const load = (revision: number, ...values: KeyValue[]) => store["load"](revision, values);
  const follow = () =>
    cache.subscribe(cache.lastRevision, ({ type, entry }) =>
      seen.push(`${type} ${entry.name} ${entry.revision}`),
    );
  const names = () => Array.from(cache.readable(SECRETS), ({ name }) => name).join(" ");

  return { transformer, store, value, cache, seen, load, follow, names };
}

test("a value that can't be decrypted doesn't keep others from being updated after changes were lost", () => {
  const { value, cache, seen, load, follow, names } = fixture();
  load(10, value("a", 2), value("bad", 3, lost), value("gone", 4));
  follow();
  load(50, value("a", 40), value("bad", 3, lost), value("new", 41));
  assert.deepEqual(seen, ["MODIFIED a 40", "ADDED new 41", "DELETED gone 50"]);
  assert.equal(names(), "a new");
  assert.throws(
    () => cache.get(`${SECRETS}bad`),
    /unable to transform key "\/registry\/secrets\/ns\/bad"/,
  );
  load(60, value("a", 40), value("new", 41));
  assert.equal(cache.get(`${SECRETS}bad`), undefined, "it was deleted");
});

test("a list names all values that can't be read", () => {
  const { value, cache, load } = fixture();
  load(10, value("a", 2), value("bad", 3, lost), {
    ...value("cut", 4),
    key: Buffer.from(`${SECRETS}cut`),
    value: Buffer.from("k8s:enc:x"),
  });
  assert.throws(() => [...cache.scan(SECRETS)], /ns\/bad.*ns\/cut/);
});

test("a change that another server encrypted with a new key becomes visible as soon as this server has the key", () => {
  const { transformer, store, value, cache, seen, load, follow } = fixture();
  load(10, value("a", 9), value("b", 8));
  follow();
  store["put"](value("b", 11, lost));
  store["put"](value("a", 12));
  assert.deepEqual(seen, ["MODIFIED a 12"]);
  transformer.replace(rules(1, 2));
  assert.deepEqual(seen, ["MODIFIED a 12", "MODIFIED b 11"]);
  assert.equal(cache.get(`${SECRETS}b`)!.revision, 11);
});

test("a value that isn't JSON affects only its own object, even if a watch finds it first", () => {
  const { store } = fixture();
  const storageResource = resourcePrefix("pods", "ns");
  const pods = store.cache("pods");
  const put = (name: string, text: string, revision: number) =>
    store["put"](
      KeyValue.create({
        key: Buffer.from(storageResource + name),
        value: Buffer.from(text),
        modRevision: revision,
      }),
    );

  const seen: string[] = [];
  for (let i = 0; i < 2; i++) pods.subscribe(0, ({ entry }) => seen.push(entry.name));
  put("cut", '{"metadata":{"name":"cut"', 2);
  put("bad", '{"metadata":{"name":"bad"},,}', 3);
  put("good", '{"metadata":{"name":"good"}}', 4);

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
