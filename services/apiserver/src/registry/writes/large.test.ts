import assert from "node:assert/strict";
import { test } from "node:test";
import { Code, RpcError } from "@flotilla/rpc";
import { apiFixture } from "../testing/api.ts";

const MAPS = "/api/v1/namespaces/ns/configmaps";
const MERGE = "application/merge-patch+json";
const configMap = (keys: number) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "a" },
  data: Object.fromEntries(Array.from({ length: keys }, (_, index) => [`key-${index}`, ""])),
});

/**
 * Returns a server whose size limit fits a ConfigMap with 100 keys, but only without managedFields.
 */
function withSmallStore() {
  const api = apiFixture();
  const swap = api.store.swap.bind(api.store);
  api.store.swap = async (key, revision, value, ...rest) => {
    if (value.length > 2000) {
      throw new RpcError(Code.INVALID_ARGUMENT, "etcdserver: request is too large");
    }
    return swap(key, revision, value, ...rest);
  };
  return api;
}

test("an object that is only too large with its field managers is stored without them", async () => {
  assert.equal(
    (await withSmallStore().request("POST", MAPS, configMap(100))).metadata.managedFields,
    undefined,
  );
  const { request: send } = withSmallStore();
  assert.equal((await send("POST", MAPS, configMap(1))).metadata.managedFields.length, 1);
  assert.equal(
    (await send("PATCH", `${MAPS}/a`, configMap(100), MERGE)).metadata.managedFields,
    undefined,
  );
  await assert.rejects(send("PATCH", `${MAPS}/a`, configMap(1000), MERGE), /too large/);
});

test("an applied object never loses its field managers", async () => {
  const applied = withSmallStore().request(
    "PATCH",
    `${MAPS}/a?fieldManager=m`,
    configMap(100),
    "application/apply-patch+yaml",
  );
  await assert.rejects(applied, /too large/);
});

test("very many field managers or owners don't keep the server busy", {
  timeout: 20_000,
}, async () => {
  // Each list has nearly as many keys and values as a body may have.
  const names = Array.from({ length: 22_000 }, (_, index) => `n${index}`);
  const managedFields = names.map((manager) => ({
    manager,
    operation: "Apply",
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1: {},
  }));
  const ownerReferences = names.map((uid) => ({ apiVersion: "v1", kind: "Pod", name: "a", uid }));
  const { request: send } = apiFixture();
  assert.equal(
    (await send("POST", MAPS, { metadata: { name: "b", managedFields } })).metadata.name,
    "b",
  );
  const created = await send("POST", MAPS, { metadata: { name: "a", ownerReferences } });
  assert.equal(created.metadata.ownerReferences.length, names.length);
});
