import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { Harness } from "./harness.ts";
import { Rest } from "./rest.ts";

const RANGES = "/apis/networking.k8s.io/v1/servicecidrs";
const ADDRESSES = "/apis/networking.k8s.io/v1/ipaddresses";
const SERVICES = "/api/v1/namespaces/default/services";

describe("Service CIDRs", () => {
  const harness = new Harness({ flags: () => ["--service-cluster-ip-range=10.5.0.0/29"] });
  let rest: Rest;
  before(async () => {
    await harness.start(2);
    rest = new Rest(harness);
    harness.startControllerManager();
  });
  after(() => {
    rest?.close();
    harness.stop();
  });

  const create = (name: string, replica = 0) =>
    rest.call(
      "POST",
      SERVICES,
      { metadata: { name }, spec: { ports: [{ port: 80 }] } },
      { replica },
    );

  test("the default range is a ServiceCIDR, and its first address an IPAddress", async () => {
    const { body: range } = await rest.call("GET", `${RANGES}/kubernetes`);
    assert.deepEqual(
      [range.spec.cidrs, range.status.conditions[0].status],
      [["10.5.0.0/29"], "True"],
    );
    const { body: address } = await rest.call("GET", `${ADDRESSES}/10.5.0.1`);
    assert.deepEqual(address.spec.parentRef, {
      resource: "services",
      namespace: "default",
      name: "kubernetes",
    });
  });

  test("two servers never allocate the same address, and a second range is used when the first is full, and can be deleted after its services", async () => {
    const created = await Promise.all(Array.from({ length: 8 }, (_, i) => create(`s${i}`, i % 2)));
    const given = created
      .filter(({ status }) => status === 201)
      .map(({ body }) => body.spec.clusterIP);
    assert.deepEqual(given.sort(), ["10.5.0.2", "10.5.0.3", "10.5.0.4", "10.5.0.5", "10.5.0.6"]);
    const refused = created.find(({ status }) => status !== 201)!;
    assert.equal(
      refused.body.message,
      "Internal error occurred: failed to allocate a serviceIP: range is full",
    );

    assert.equal(
      (
        await rest.call("POST", RANGES, {
          metadata: { name: "more" },
          spec: { cidrs: ["10.6.0.0/24"] },
        })
      ).status,
      201,
    );
    await eventually(
      "ready",
      async () =>
        (await rest.call("GET", `${RANGES}/more`)).body.status?.conditions?.[0]?.status === "True",
    );
    await eventually("a range with room", async () => (await create("further", 1)).status === 201);
    const { body: further } = await rest.call("GET", `${SERVICES}/further`);
    assert.match(further.spec.clusterIP, /^10\.6\.0\./);

    assert.equal((await rest.call("DELETE", `${RANGES}/more`)).status, 200);
    await eventually("the ServiceCIDR is Terminating", async () => {
      const { body } = await rest.call("GET", `${RANGES}/more`);
      return body.status?.conditions?.[0]?.reason === "Terminating";
    });
    await eventually(
      "allocation fails",
      async () => (await create(`none-${Math.random().toString(36).slice(2)}`)).status === 500,
    );
    const { body: services } = await rest.call("GET", SERVICES);
    for (const { metadata, spec } of services.items) {
      if (spec.clusterIP.startsWith("10.6.")) {
        await rest.call("DELETE", `${SERVICES}/${metadata.name}`);
      }
    }
    assert.equal((await rest.call("GET", `${ADDRESSES}/${further.spec.clusterIP}`)).status, 404);
    await eventually(
      "the ServiceCIDR is deleted",
      async () => (await rest.call("GET", `${RANGES}/more`)).status === 404,
    );
  });

  test("invalid ranges and addresses are rejected", async () => {
    const problem = async (path: string, body: object) =>
      (await rest.call("POST", path, body)).body.message;
    const range = (...cidrs: string[]) =>
      problem(RANGES, { metadata: { name: "x" }, spec: { cidrs } });
    assert.match(await range(), /spec.cidrs: Required value: at least one CIDR required$/);
    assert.match(
      await range("10.7.0.1/24"),
      /spec.cidrs\[0\]: Invalid value: "10.7.0.1\/24": must not have bits set beyond the prefix length$/,
    );
    assert.match(
      await range("10.7.0.0/24", "10.8.0.0/24"),
      /may specify no more than one IP for each IP family/,
    );
    const named = (name: string, parentRef?: object) =>
      problem(ADDRESSES, { metadata: { name }, spec: { parentRef } });
    assert.match(
      await named("2001:DB8::1", { resource: "services", name: "a" }),
      /must be in canonical form \("2001:db8::1"\)$/,
    );
    assert.match(await named("10.9.9.9"), /spec.parentRef: Required value$/);
  });
});
