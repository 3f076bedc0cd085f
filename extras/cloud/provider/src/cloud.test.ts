import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { type TestContext, test } from "node:test";
import { parseAddressRanges, seededRandom, silentLogger } from "@flotilla/base";
import {
  CloudClient,
  CloudError,
  formatProviderId,
  type LoadBalancerSpec,
} from "@flotilla/cloud-api";
import type { LoadBalancerRule } from "@flotilla/forwarding";
import { systemClock } from "@flotilla/process";
import { Channel, Code, RpcError } from "@flotilla/rpc";
import { CloudProviderService } from "@flotilla/rpc/autoscaler";
import { eventually } from "@flotilla/testing";
import { createCloud } from "./app.ts";
import { autoscalerTls } from "./credentials.ts";
import { parseGroup } from "./node-groups.ts";
import { emptyRecords } from "./records.ts";
import { fakeHypervisor } from "./testing/hypervisor.ts";

const TOKEN = "secret";

/** Starts a cloud with the nodes cp1, w1 and w2 in zones a and b, and a client for it. */
async function startCloud(t: TestContext) {
  const dir = mkdtempSync(`${tmpdir()}/flotilla-cloud-`);
  const hypervisor = fakeHypervisor(["cp1", "w1", "w2"]);
  const plugged = new Map<string, string>();
  const seen = {
    rules: [] as readonly LoadBalancerRule[],
    routes: new Map() as ReadonlyMap<string, string>,
  };
  const random = seededRandom(1);
  const tls = autoscalerTls(dir, { address: "127.0.0.1", port: 0 }, { nowMs: Date.now(), random });

  const cloud = await createCloud(
    {
      clock: systemClock,
      random,
      log: silentLogger,
      hypervisor,
      store: { records: emptyRecords(), save() {} },
      disks: {
        create: async () => {},
        remove: async () => {},
        plug: async (volume, vm) => void plugged.set(volume, vm),
        unplug: async (volume) => void plugged.delete(volume),
      },
      publish: (rules) => {
        seen.rules = rules;
      },
      route: async (routes) => {
        seen.routes = routes;
      },
    },
    {
      address: "127.0.0.1",
      token: TOKEN,
      tls,
      port: 0,
      autoscalerPort: 0,
      zones: ["a", "b"].map((id) => ({ id, region: "r" })),
      groups: [parseGroup("pool=0:2:small")],
      loadBalancerAddresses: parseAddressRanges("10.0.0.1-10.0.0.2"),
      visibleClients: ["10.9.9.9/32"],
    },
  );

  const url = `http://127.0.0.1:${cloud.port}`;
  const client = new CloudClient({ url, token: TOKEN });
  const read = (name: string) => readFileSync(`${dir}/${name}`, "utf8");
  const credentials = { ca: read("ca.crt"), cert: read("client.crt"), key: read("client.key") };
  const grpcUrl = `https://127.0.0.1:${cloud.autoscalerPort}`;
  const autoscaler = new Channel(grpcUrl, { clock: systemClock, tls: credentials });

  t.after(async () => {
    client.close();
    autoscaler.close();
    await cloud.stop();
    rmSync(dir, { recursive: true });
  });
  return { hypervisor, plugged, seen, url, client, autoscaler, grpcUrl, ca: credentials.ca };
}

const isError = (code: string, message: RegExp) => (error: unknown) =>
  error instanceof CloudError && error.code === code && message.test(error.message);

test("each node is an instance, which can be stopped, started and deleted", async (t) => {
  const { client, hypervisor } = await startCloud(t);
  const [cp1, w1] = await client.list("instances");
  assert.deepEqual(
    [w1!.name, w1!.zone, w1!.region, w1!.state, w1!.type, w1!.addresses],
    ["w1", "a", "r", "running", "host", ["172.30.0.21"]],
  );
  assert.equal((await client.act("instances", w1!.id, "stop")).state, "stopped");
  await client.act("instances", w1!.id, "start");
  assert.equal((await client.find("instances", w1!.id))!.state, "running");
  await client.delete("instances", w1!.id);
  assert.equal(await client.find("instances", w1!.id), undefined);
  assert.deepEqual(
    hypervisor.all.map(({ name }) => name),
    ["cp1", "w2"],
  );
  await assert.rejects(
    client.delete("instances", cp1!.id),
    isError("Conflict", /cp1 is a control plane/),
  );
});

test("an instance can be created with a name, a zone and a type", async (t) => {
  const { client } = await startCloud(t);
  const created = await client.create("instances", { name: "extra", zone: "b", type: "small" });
  assert.deepEqual([created.name, created.zone, created.type], ["extra", "b", "small"]);
  await assert.rejects(
    client.create("instances", { name: "extra" }),
    isError("Conflict", /already an instance "extra"/),
  );
  await assert.rejects(
    client.create("instances", { zone: "x" }),
    isError("BadRequest", /no zone "x"; there are a, b/),
  );
  await assert.rejects(
    client.create("instances", { type: "huge" }),
    isError("BadRequest", /no type "huge"/),
  );
});

test("the autoscaler's API requires a client certificate", async (t) => {
  const { grpcUrl, ca } = await startCloud(t);
  const anonymous = new Channel(grpcUrl, { clock: systemClock, tls: { ca } });
  t.after(() => anonymous.close());

  await assert.rejects(anonymous.call(CloudProviderService.nodeGroups, {}), {
    code: Code.UNAVAILABLE,
  });
});

test("the API requires its token, and rejects unknown paths", async (t) => {
  const { url, client } = await startCloud(t);
  const response = await fetch(`${url}/v1/instances`);
  assert.deepEqual(
    [response.status, ((await response.json()) as { error: { code: string } }).error.code],
    [401, "Unauthorized"],
  );
  const unauthenticated = new CloudClient({ url, token: "wrong" });
  t.after(() => unauthenticated.close());
  await assert.rejects(unauthenticated.list("instances"), isError("Unauthorized", /token/));
  await assert.rejects(
    client.list("toString" as never),
    isError("NotFound", /there are \/v1\/zones/),
  );
});

test("a load balancer has an address and forwards to its instances while they exist", async (t) => {
  const { client, seen } = await startCloud(t);
  const [, w1, w2] = await client.list("instances");
  const spec: LoadBalancerSpec = {
    listeners: [{ protocol: "TCP", port: 80, instancePort: 30080 }],
    instances: [w1!.id, w2!.id],
    healthPort: 31000,
    sourceRanges: ["192.0.2.0/24"],
    affinitySeconds: 60,
    preserveClientIp: true,
    ipFamilies: ["IPv4"],
  };

  assert.deepEqual((await client.put("load-balancers", "web", spec)).addresses, ["10.0.0.1"]);
  assert.deepEqual(seen.rules, [
    {
      key: "TCP 10.0.0.1:80",
      protocol: "TCP",
      address: "10.0.0.1",
      port: 80,
      service: "web:80",
      backends: ["172.30.0.21:30080", "172.30.0.22:30080"],
      affinityMs: 60_000,
      sources: ["192.0.2.0/24"],
      preserveSource: ["10.9.9.9/32"],
      healthPort: 31000,
    },
  ]);

  assert.deepEqual(
    (await client.put("load-balancers", "b", { ...spec, address: "10.0.0.2" })).addresses,
    ["10.0.0.2"],
  );
  await assert.rejects(
    client.put("load-balancers", "c", spec),
    isError("Conflict", /all addresses from 10.0.0.1 to 10.0.0.2 are in use/),
  );

  await client.delete("load-balancers", "b");
  await client.delete("instances", w1!.id);
  await eventually("the instance has left", async () =>
    seen.rules[0]!.backends.length === 1 ? true : undefined,
  );
});

test("a volume is attached to one instance at a time, in its own zone", async (t) => {
  const { client, plugged } = await startCloud(t);
  const [cp1, w1, w2] = await client.list("instances");
  const { id } = await client.create("volumes", { name: "data", sizeBytes: 1, zone: "a" });
  assert.equal((await client.create("volumes", { name: "data", sizeBytes: 1, zone: "a" })).id, id);
  assert.equal((await client.act("volumes", id, "attach", { instance: w1!.id })).state, "attached");
  assert.equal(plugged.get(id), "w1");
  plugged.clear();
  await client.act("volumes", id, "attach", { instance: w1!.id });
  assert.equal(plugged.get(id), "w1", "a repeated request completes one that has failed halfway");
  await assert.rejects(
    client.act("volumes", id, "attach", { instance: cp1!.id }),
    isError("Conflict", /is attached to i-/),
  );
  await assert.rejects(client.delete("volumes", id), isError("Conflict", /is attached/));
  assert.equal((await client.act("volumes", id, "detach")).state, "available");
  assert.equal(plugged.has(id), false);
  await assert.rejects(
    client.act("volumes", id, "attach", { instance: w2!.id }),
    isError("BadRequest", /is in the zone a/),
  );
  await client.delete("volumes", id);
  assert.deepEqual(await client.list("volumes"), []);
});

test("a volume stays stuck in detaching until the fault is removed or the instance is deleted", async (t) => {
  const { client } = await startCloud(t);
  const [, w1] = await client.list("instances");
  const { id } = await client.create("volumes", { name: "data", sizeBytes: 1, zone: "a" });
  await client.act("volumes", id, "attach", { instance: w1!.id });
  await client.put("faults", "f", { kind: "stuck-detach", volume: "" });
  assert.equal((await client.act("volumes", id, "detach")).state, "detaching");
  await client.delete("faults", "f");
  assert.equal((await client.act("volumes", id, "detach")).state, "available");
});

test("a throttled API rejects requests, except those that remove the fault", async (t) => {
  const { client } = await startCloud(t);
  await client.put("faults", "slow", { kind: "throttled", requestsPerMinute: 1 });
  await client.list("instances");
  await assert.rejects(client.list("instances"), isError("Throttled", /the limit is 1 per minute/));
  await client.delete("faults", "slow");
  await client.list("instances");
});

test("pod CIDRs are routed to their instance", async (t) => {
  const { client, seen } = await startCloud(t);
  const [, w1, w2] = await client.list("instances");
  await client.create("routes", { instance: "w1", destination: "10.244.1.0/24" });
  assert.deepEqual([...seen.routes], [["10.244.1.0/24", "172.30.0.21"]]);
  await assert.rejects(
    client.create("routes", { instance: w2!.id, destination: "10.244.1.0/24" }),
    isError("Conflict", new RegExp(w1!.id)),
  );
});

test("an autoscaler resizes a node group over externalgrpc", async (t) => {
  const { autoscaler, client, hypervisor } = await startCloud(t);
  const call = autoscaler.call.bind(autoscaler);
  assert.deepEqual(
    (await call(CloudProviderService.nodeGroups, {})).nodeGroups.map(({ id, minSize, maxSize }) => [
      id,
      minSize,
      maxSize,
    ]),
    [["pool", 0, 2]],
  );

  await call(CloudProviderService.nodeGroupIncreaseSize, { id: "pool", delta: 2 });
  await eventually("two more VMs", async () => (hypervisor.all.length === 5 ? true : undefined));
  const members = (await client.list("instances")).filter(({ group }) => group === "pool");
  assert.deepEqual(members.map(({ zone }) => zone).sort(), ["a", "b"]);
  const { instances } = await call(CloudProviderService.nodeGroupNodes, { id: "pool" });
  assert.deepEqual(instances.map(({ id }) => id).sort(), members.map(formatProviderId).sort());

  const node = {
    providerID: formatProviderId(members[0]!),
    name: members[0]!.name,
    labels: {},
    annotations: {},
  };
  assert.equal((await call(CloudProviderService.nodeGroupForNode, { node })).nodeGroup!.id, "pool");
  const other = { providerID: "", name: "w1", labels: {}, annotations: {} };
  assert.equal(
    (await call(CloudProviderService.nodeGroupForNode, { node: other })).nodeGroup!.id,
    "",
  );

  await assert.rejects(
    call(CloudProviderService.nodeGroupIncreaseSize, { id: "pool", delta: 1 }),
    (error) =>
      error instanceof RpcError &&
      error.code === Code.INVALID_ARGUMENT &&
      /0 to 2 instances, and not 3/.test(error.message),
  );

  await call(CloudProviderService.nodeGroupDeleteNodes, { id: "pool", nodes: [node] });
  assert.equal(
    (await call(CloudProviderService.nodeGroupTargetSize, { id: "pool" })).targetSize,
    1,
  );
  assert.equal(hypervisor.all.length, 4);
});
