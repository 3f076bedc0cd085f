import assert from "node:assert/strict";
import { test } from "node:test";
import { parseCidr, seededRandom } from "@flotilla/base";
import { numberRecords } from "../network/allocation-records.ts";
import { Allocator } from "../network/allocator.ts";
import { ServiceAddresses } from "../network/service-addresses.ts";
import { serviceHook } from "../network/service-hook.ts";
import { serverFixture } from "../registry/testing/fixture.ts";
import { cachedObject } from "../storage/cached.ts";
import { KubernetesService } from "./kubernetes-service.ts";

test("the endpoints are the running servers, and a server that stops is removed immediately", async () => {
  const { store, ctx, run, stop } = serverFixture();
  const serviceRanges = [parseCidr("10.96.0.0/16")!];
  const ports = new Allocator(ctx.store, seededRandom(1), numberRecords("node-ports"), {
    first: 1,
    last: 1_000,
    reserved: 16,
  });
  const network = { families: ["IPv4" as const], addresses: new ServiceAddresses(ctx), ports };
  const hooks = new Map([["services", serviceHook(network)]]);
  const server = (address: string) =>
    new KubernetesService(
      { ...ctx, hooks },
      { address, port: 6443, serviceRanges, leaseTtlSeconds: 15 },
    );
  const published = () =>
    (cachedObject(store, "endpoints", "default", "kubernetes")?.subsets ?? []).flatMap((s) =>
      s.addresses!.map(({ ip }) => ip),
    );

  const first = server("10.0.0.1");
  const second = server("10.0.0.2");
  const other = new AbortController();
  void first.start(stop.signal);
  void second.start(other.signal);
  await run(1_000);
  assert.equal(
    cachedObject(store, "services", "default", "kubernetes")!.spec!.clusterIP,
    "10.96.0.1",
  );
  assert.deepEqual(published(), ["10.0.0.1", "10.0.0.2"]);
  store.unseed("endpoints", "kubernetes", "default");
  await run(11_000);
  assert.deepEqual(published(), ["10.0.0.1", "10.0.0.2"], "deleted Endpoints are recreated");

  store.seed("masterleases", { metadata: { name: "10.0.0.3" } });
  await run(100);
  store.unseed("masterleases", "10.0.0.3");
  await run(1_000);
  assert.equal(published().length, 3, "an expired lease is noticed in the next period");
  await run(10_000);
  assert.equal(published().length, 2);

  // The last server has to remove itself, since no other one is left that could write the
  // endpoints.
  for (const [controllers, one, left] of [
    [other, second, ["10.0.0.1"]],
    [stop, first, []],
  ] as const) {
    controllers.abort();
    void one.leave();
    await run(100);
    assert.deepEqual(published(), left);
  }
});
