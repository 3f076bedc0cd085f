import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";
import { HookServer } from "./hook-server.ts";
import { Rest } from "./rest.ts";

const harness = new Harness();
const hooks = new HookServer();
let admin: Caller;
const CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const GROUP = "/apis/conv.example.com";

const schema = (properties: object) => ({
  openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } },
});

/** In v1, host and port are two fields. In v2, they are one address. Objects are stored as v1. */
const crd = (conversion: object) => ({
  metadata: { name: "hosts.conv.example.com" },
  spec: {
    group: "conv.example.com",
    scope: "Namespaced",
    names: { plural: "hosts", singular: "host", kind: "Host", listKind: "HostList" },
    conversion,
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: schema({ host: { type: "string" }, port: { type: "integer" } }),
      },
      {
        name: "v2",
        served: true,
        storage: false,
        schema: schema({ address: { type: "string" }, extra: { type: "string", default: "d" } }),
      },
    ],
  },
});

function convert(object: any, version: string): object {
  const { spec, ...rest } = object;
  const [host, port] = (spec.address ?? "").split(":");
  const converted = version.endsWith("/v2")
    ? { address: `${spec.host}:${spec.port}` }
    : { host, port: Number(port) };
  return { ...rest, apiVersion: version, spec: converted };
}

const hosts = (version: string, rest = ""): string =>
  `${GROUP}/${version}/namespaces/default/hosts${rest}`;

const served = () =>
  eventually("the kind is served", async () => (await admin.request(hosts("v2"))).status === 200);

before(async () => {
  await harness.start(1);
  admin = Caller.admin(harness);
  await hooks.start(harness);
  hooks.handlers.set("/convert", ({ objects, desiredAPIVersion }) => ({
    result: { status: "Success" },
    convertedObjects: objects.map((object: object) => convert(object, desiredAPIVersion)),
  }));
  const webhook = {
    clientConfig: hooks.clientConfig(harness, "/convert"),
    conversionReviewVersions: ["v1"],
  };
  assert.equal((await admin.post(CRDS, crd({ strategy: "Webhook", webhook }))).status, 201);
  await served();
});
after(() => {
  hooks.stop();
  harness.stop();
});

test("an object that was written in one version can be read in the other, without the defaults of a version that isn't stored", async () => {
  const created = await admin.post(hosts("v2"), {
    metadata: { name: "a", labels: { x: "y" } },
    spec: { address: "h:80" },
  });
  assert.equal(created.status, 201, created.text);
  assert.deepEqual(
    [created.json.apiVersion, created.json.spec],
    ["conv.example.com/v2", { address: "h:80" }],
  );
  const stored = await admin.request(hosts("v1", "/a"));
  assert.deepEqual(
    [stored.json.apiVersion, stored.json.spec, stored.json.metadata.labels],
    ["conv.example.com/v1", { host: "h", port: 80 }, { x: "y" }],
  );
  const patched = await admin.merge(hosts("v1", "/a"), { spec: { port: 90 } });
  assert.equal(patched.json.spec.port, 90);
  assert.equal((await admin.request(hosts("v2", "/a"))).json.spec.address, "h:90");
  const updated = await admin.put(hosts("v2", "/a"), {
    ...(await admin.request(hosts("v2", "/a"))).json,
    spec: { address: "i:1" },
  });
  assert.equal(updated.json.spec.address, "i:1");
  assert.deepEqual((await admin.request(hosts("v1"))).json.items[0].spec, { host: "i", port: 1 });
});

test("watches of a converted version get every change in order", async () => {
  const { json } = await admin.request(hosts("v2"));
  const rest = new Rest(harness);
  const watching = rest.watch(
    `${hosts("v2")}?watch=true&resourceVersion=${json.metadata.resourceVersion}`,
    (seen) => seen.length >= 3,
  );
  const initial = rest.watch(`${hosts("v2")}?watch=true`, (seen) => seen.length > 0);
  for (const name of ["b", "c"]) {
    await admin.post(hosts("v1"), { metadata: { name }, spec: { host: name, port: 1 } });
  }
  await admin.delete(hosts("v1", "/b"));
  assert.deepEqual(
    (await watching).events.map(({ type, object }) => `${type} ${object.spec.address}`),
    ["ADDED b:1", "ADDED c:1", "DELETED b:1"],
  );
  assert.equal((await initial).events[0]!.object.spec.address, "i:1");
  rest.close();
});

test("a failing webhook is reported, and affects only the versions that need it", async () => {
  hooks.handlers.set("/convert", () => ({ result: { status: "Failure", message: "no way" } }));
  await admin.post(hosts("v1"), { metadata: { name: "d" }, spec: { host: "d", port: 2 } });
  const failed = await admin.request(hosts("v2", "/d"));
  assert.equal(failed.status, 500);
  const { reason, message } = failed.json;
  assert.deepEqual(
    [reason, message],
    [undefined, "conversion webhook for conv.example.com/v1, Kind=Host failed: no way"],
  );
  assert.equal((await admin.request(hosts("v1", "/d"))).status, 200);
});

test("without a conversion strategy only apiVersion changes, and fields that the other schema doesn't have are removed", async () => {
  await admin.request(`${CRDS}/hosts.conv.example.com`, { method: "DELETE" });
  await eventually(
    "the definition is gone",
    async () => (await admin.request(`${CRDS}/hosts.conv.example.com`)).status === 404,
  );
  await admin.post(CRDS, crd({ strategy: "None" }));
  await served();
  await admin.post(hosts("v1"), { metadata: { name: "a" }, spec: { host: "h", port: 1 } });
  const { json } = await admin.request(hosts("v2", "/a"));
  assert.deepEqual([json.apiVersion, json.spec], ["conv.example.com/v2", {}]);
});
