import assert from "node:assert/strict";
import { test } from "node:test";
import { KeyValue } from "@flotilla/rpc/etcd/kv";
import { resourcePrefix } from "../../storage/keys.ts";
import { apiFixture } from "../testing/api.ts";

const SECRETS = "/api/v1/namespaces/ns/secrets";
const IGNORE = { ignoreStoreReadErrorWithClusterBreakingPotential: true };
const secret = (name: string) => ({
  kind: "Secret",
  apiVersion: "v1",
  metadata: { name, namespace: "ns", finalizers: ["example.com/a"] },
});

/** A namespace with two secrets, of which `bad` can't be decrypted. */
function fixture() {
  const api = apiFixture();
  const { store } = api;
  store.seed("secrets", secret("good"), secret("bad"));
  const cache = store.cache("secrets");
  const key = `${resourcePrefix("secrets", "ns")}bad`;
  const kv = KeyValue.create({ key: Buffer.from(key), modRevision: cache.get(key)!.revision });
  cache.markUnreadable(key, { reason: `unable to transform key "${key}"`, kv });
  return api;
}

test("an administrator finds an object that can't be read in the error of the list, and can delete it", async () => {
  const { request: send } = fixture();
  assert.match(
    await send("GET", SECRETS),
    /^InternalError: .*unable to transform key "\/registry\/secrets\/ns\/bad"/,
  );
  assert.match(await send("DELETE", `${SECRETS}/bad`), /^InternalError/);
  assert.equal((await send("DELETE", `${SECRETS}/bad`, IGNORE)).status, "Success");
  assert.equal((await send("GET", SECRETS)).length, 1);
});

test("the option that ignores read errors needs a separate permission, and never deletes other objects", async () => {
  const { request: send, ctx } = fixture();
  assert.match(
    await send("DELETE", `${SECRETS}/good`, IGNORE),
    /^Invalid: .*is exclusively used to delete corrupt object/,
  );
  assert.match(
    await send("DELETE", SECRETS, IGNORE),
    /^Invalid: .*is not allowed with DELETECOLLECTION/,
  );
  assert.match(
    await send("DELETE", `${SECRETS}/bad`, { ...IGNORE, gracePeriodSeconds: 0 }),
    /cannot be set together with .gracePeriodSeconds/,
  );
  const requested: string[] = [];
  ctx.authorizer.authorize = ({ verb }) => {
    requested.push(verb);
    return { allowed: false, denied: false, reason: "no" };
  };
  assert.match(
    await send("DELETE", `${SECRETS}/bad`, IGNORE),
    /^Forbidden: .*not permitted to do "unsafe-delete-ignore-read-errors"/,
  );
  assert.deepEqual(requested, ["unsafe-delete-ignore-read-errors"]);
});

test("a collection is deleted in one namespace, never in all of them", async () => {
  const { store, request: send } = apiFixture();
  for (const namespace of ["ns", "other"]) {
    store.seed("secrets", { ...secret("a"), metadata: { name: "a", namespace } });
  }
  assert.match(await send("DELETE", "/api/v1/secrets"), /^MethodNotAllowed/);
  await send("DELETE", SECRETS);
  assert.deepEqual(
    (await send("GET", "/api/v1/secrets")).map(
      ({ metadata }: { metadata: { namespace: string } }) => metadata.namespace,
    ),
    ["other"],
  );
});

test("with a limit, only one page of a collection is deleted", async () => {
  const { store, request: send } = apiFixture();
  for (const name of ["a", "b", "c"]) {
    store.seed("secrets", { ...secret(name), metadata: { name, namespace: "ns" } });
  }
  assert.equal((await send("DELETE", `${SECRETS}?limit=2`)).length, 2);
  assert.deepEqual(
    (await send("GET", SECRETS)).map(
      ({ metadata }: { metadata: { name: string } }) => metadata.name,
    ),
    ["c"],
  );
});
