import assert from "node:assert/strict";
import { test } from "node:test";
import { apiFixture } from "../testing/api.ts";

const SECRETS = "/api/v1/namespaces/ns/secrets";
const secret = (name: string) => ({
  kind: "Secret",
  apiVersion: "v1",
  metadata: { name, namespace: "ns", finalizers: ["example.com/a"] },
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
