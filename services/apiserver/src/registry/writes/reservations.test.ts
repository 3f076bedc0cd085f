import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, type KubeObject, type Service } from "@flotilla/api";
import { randomInt, seededRandom } from "@flotilla/base";
import { listIpAddressNames } from "../../network/service-addresses.ts";
import { getNodePorts } from "../../network/service-hook.ts";
import { cachedObjects } from "../../storage/cached.ts";
import { servicesFixture } from "../testing/services.ts";

const SERVICES = "/api/v1/namespaces/ns/services";
const NAMES = ["a", "b", "c", "d", "e"];
const CLIENTS = 8;
const REQUESTS = 25;
const SEEDS = 40;

/** A cluster with few addresses, ports and quota, in which any step of a write can fail. */
function setup(seed: number) {
  const random = seededRandom(seed);
  const happens = (chance: number) => random.next() < chance;
  const flaky = {
    name: "Moody",
    validate() {
      if (happens(0.1)) throw apiError("Forbidden", "a webhook refuses");
    },
  };

  const api = servicesFixture({
    random,
    hard: { services: "1k", "services.nodeports": "10k" },
    cidr: "10.96.0.0/29",
    ports: { first: 30_000, last: 30_011, reserved: 2 },
    before: [flaky],
    after: [{ ...flaky, name: "MoodyAfterQuota" }],
  });
  const { store } = api;
  const hard = { "services.loadbalancers": "0" };
  store.seed("resourcequotas", {
    metadata: { name: "b", namespace: "ns" },
    spec: { hard },
    status: { hard, used: hard },
  });

  // The quota controller recalculates usage when a Service is deleted or loses ports. This is what
  // it would subtract.
  const released = { services: 0, ports: 0 };
  store.cache("services").subscribe(store.revision, ({ type, entry, previous }) => {
    if (type === "DELETED") released.services++;
    const now = type === "DELETED" ? 0 : nodePortCount(entry.object);
    if (previous) released.ports += Math.max(0, nodePortCount(previous.object) - now);
  });

  // Writes of quota don't fail, since only the quota controller could then correct it.
  store.faults = (key) =>
    !key.includes("/resourcequotas/") && happens(0.1) ? "not written" : undefined;
  const pick = <T>(all: readonly T[]): T => all[randomInt(random, all.length)]!;
  return { ...api, random, happens, pick, released };
}

type Setup = ReturnType<typeof setup>;

/** How many node ports quota counts for a Service. */
const nodePortCount = (object: KubeObject): number => {
  const { type, ports = [] } = (object as Service).spec!;
  return type === "NodePort" ? ports.length : 0;
};

function service({ happens, random, pick }: Setup) {
  const ports = Array.from({ length: 1 + randomInt(random, 3) }, (_, i) => ({
    name: `p${i}`,
    port: i + 1,
    ...(happens(0.3) ? { nodePort: 30_000 + randomInt(random, 12) } : {}),
  }));
  const address = happens(0.3) ? { clusterIP: `10.96.0.${1 + randomInt(random, 6)}` } : {};
  const type = pick(["NodePort", "NodePort", "ClusterIP", "LoadBalancer"]);
  const spec = {
    type,
    ...address,
    ports: type === "ClusterIP" ? ports.map(({ name, port }) => ({ name, port })) : ports,
  };
  return {
    kind: "Service",
    apiVersion: "v1",
    metadata: { name: pick(NAMES), namespace: "ns" },
    spec,
  };
}

async function client(w: Setup): Promise<void> {
  for (let i = 0; i < REQUESTS; i++) {
    const expected = service(w);
    const uri = `${SERVICES}/${expected.metadata.name}`;
    const dryRun = w.happens(0.1) ? "?dryRun=All" : "";
    const patch = { spec: { type: expected.spec.type, ports: expected.spec.ports } };
    const [method, where, body, type] = w.pick([
      ["POST", SERVICES + dryRun, expected],
      ["POST", SERVICES + dryRun, expected],
      ["PUT", uri + dryRun, expected],
      ["PATCH", uri + dryRun, patch, "application/merge-patch+json"],
      [
        "PATCH",
        `${uri}${dryRun || "?"}&fieldManager=me&force=true`,
        expected,
        "application/apply-patch+yaml",
      ],
      ["DELETE", uri + dryRun],
    ] as [string, string, object?, string?][]);
    // An etcd failure isn't an ApiError.
    await w.request(method, where, body, type).catch(() => {});
  }
}

/** Checks that exactly what the Services have is reserved and charged. */
function check({ store, released, reserved }: Setup, seed: number): void {
  const services = cachedObjects(store, "services", "ns") as KubeObject[];
  const ports = services.flatMap(getNodePorts).map(String).sort();
  const { quota, ...records } = reserved();
  assert.equal(new Set(ports).size, ports.length, `seed ${seed}: no port belongs to two Services`);
  assert.deepEqual(records.ports, ports, `seed ${seed}: node ports`);
  assert.deepEqual(
    records.addresses,
    services.flatMap(listIpAddressNames).sort(),
    `seed ${seed}: addresses`,
  );
  const counted = services.reduce((sum, one) => sum + nodePortCount(one), 0);
  assert.equal(
    Number(quota["services"]),
    services.length + released.services,
    `seed ${seed}: quota of Services`,
  );
  assert.equal(
    Number(quota["services.nodeports"]),
    counted + released.ports,
    `seed ${seed}: quota of node ports`,
  );
}

test("whatever fails, addresses and ports belong to the Services that exist, and quota is charged for them", async () => {
  let deleted = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const w = setup(seed);
    await Promise.all(Array.from({ length: CLIENTS }, () => client(w)));
    check(w, seed);
    deleted += w.released.services;
  }
  assert.ok(deleted > 10 * SEEDS, `the clients have created and deleted only ${deleted} Services`);
});
