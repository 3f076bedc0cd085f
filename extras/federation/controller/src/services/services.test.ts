import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, Secrets, type Service, Services } from "@flotilla/api";
import { ServiceExports, ServiceImports } from "@flotilla/federation-api";
import { startFederation } from "../testing/world.ts";

const AT = { namespace: "default" };

/** Starts a federation in which madrid exports the Service "web", and berlin has imported it. */
async function exporting() {
  const f = startFederation({ madrid: 8, berlin: 8 });
  const madrid = f.members.get("madrid")!;
  const berlin = f.members.get("berlin")!;

  madrid.client.seed(Services, {
    metadata: { name: "web", ...AT },
    spec: { clusterIP: "10.0.0.1", ports: [{ port: 80 }] },
  } as Service);
  await f.run(5);
  await madrid.client.create(ServiceExports, { metadata: { name: "web", ...AT } });
  await f.run(10);

  const imported = () => berlin.client.all(Services).map(({ metadata }) => metadata.uid);
  assert.equal(imported().length, 1);

  /**
   * Forces a reconnect to madrid and blocks reads of its Services.
   * @returns a function that unblocks them
   */
  const reconnect = async () => {
    const allow = madrid.client.react("create", "customresourcedefinitions", () => {
      throw apiError("InternalError", "not now");
    });
    const body = { data: { token: Buffer.from("new").toString("base64") } };
    await f.api.patch(Secrets, "madrid", { type: "merge", body }, { namespace: "karmada-cluster" });
    await f.run(20);
    await berlin.client.patch(
      ServiceImports,
      "web",
      { type: "merge", body: { metadata: { annotations: { a: "b" } } } },
      AT,
    );
    await f.run(5);
    return allow;
  };

  return { ...f, madrid, berlin, imported, reconnect };
}

test("an imported Service is kept until its exporter has synced, even if the exporter is down", async () => {
  const f = await exporting();
  const before = f.imported();
  await f.reconnect();
  assert.deepEqual(f.imported(), before);
  f.madrid.power(false);
  await f.run(60);
  assert.deepEqual(f.imported(), before);
  await f.end();
});

test("an imported Service is removed if its export was deleted before the exporter synced", async () => {
  const f = await exporting();
  const allow = await f.reconnect();
  await f.madrid.client.delete(ServiceExports, "web", AT);
  allow();
  await f.run(120);
  assert.deepEqual(f.imported(), []);
  await f.end();
});

test("a recovered cluster loses the imports that were withdrawn while it was down", async () => {
  const f = await exporting();
  f.berlin.power(false);
  await f.run(60);
  await f.madrid.client.delete(ServiceExports, "web", AT);
  await f.run(10);
  f.berlin.power(true);
  await f.run(120);
  assert.deepEqual(f.imported(), []);
  await f.end();
});
