import assert from "node:assert/strict";
import { test } from "node:test";
import { IPAddresses, ServiceCIDRs } from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { startServiceCidrController } from "./controller.ts";

test("a deleted ServiceCIDR stays while an address depends on it alone, and until all API servers have seen the deletion", async () => {
  const c = startControllers([startServiceCidrController]);
  const range = (name: string, cidr: string) =>
    c.api.create(ServiceCIDRs, { metadata: { name }, spec: { cidrs: [cidr] } });
  const address = (name: string) =>
    c.api.create(IPAddresses, {
      metadata: { name, labels: { "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io" } },
      spec: { parentRef: { resource: "services", namespace: "default", name } },
    });
  const show = () =>
    c.api
      .all(ServiceCIDRs)
      .map(({ metadata, status }) => `${metadata.name} ${status?.conditions?.[0]?.status}`);
  await range("big", "10.0.0.0/16");
  await range("small", "10.0.1.0/24");
  await address("10.0.1.5");
  await address("10.0.2.5");
  await c.run();
  assert.deepEqual(show(), ["big True", "small True"]);
  assert.deepEqual(c.api.all(ServiceCIDRs)[0]!.metadata.finalizers, [
    "networking.k8s.io/service-cidr-finalizer",
  ]);

  await c.api.delete(ServiceCIDRs, "small");
  await c.run(9_000);
  assert.deepEqual(show(), ["big True", "small True"], "API servers may not know yet");
  await c.run(2_000);
  assert.deepEqual(show(), ["big True"], "the big range holds its addresses too");

  await c.api.delete(ServiceCIDRs, "big");
  await c.run(20_000);
  assert.equal(c.api.all(ServiceCIDRs)[0]!.status?.conditions?.[0]?.reason, "Terminating");
  await c.api.delete(IPAddresses, "10.0.1.5");
  await c.run();
  assert.deepEqual(show(), ["big False"]);
  await c.api.delete(IPAddresses, "10.0.2.5");
  await c.run();
  assert.deepEqual(show(), []);
  c.stop.abort();
});
