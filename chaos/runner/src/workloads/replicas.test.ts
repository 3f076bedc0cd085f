import assert from "node:assert/strict";
import { test } from "node:test";
import { EndpointSlices, Pods, Services } from "@flotilla/api";
import type { ClientWorkloadSpec } from "@flotilla/chaos-experiment";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";
import { findReplicas } from "./replicas.ts";

/**
 * Finds a client's replicas. The Service db leads only to db-0. A second StatefulSet of the release
 * has a replica, and a third has a Sentinel.
 */
async function find(client: object, lastServer?: string): Promise<string> {
  const cluster = new SimulatedCluster();
  const namespace = "shop";
  for (const [i, name] of ["db-0", "db-1", "read-0", "sentinel-0"].entries()) {
    const ownerReferences = [{ uid: name.slice(0, -2), controller: true }];
    cluster.seed(Pods, {
      metadata: {
        name,
        namespace,
        ownerReferences,
        labels: { "app.kubernetes.io/instance": "db" },
      },
      spec: {
        containers: [
          { image: "db", ports: [{ containerPort: name === "sentinel-0" ? 9000 : 8000 }] },
        ],
      },
      status: { podIP: `10.0.0.${i}` },
    });
  }
  cluster.seed(Services, { metadata: { name: "db", namespace }, spec: { ports: [{ port: 80 }] } });
  const metadata = { name: "db-x", namespace, labels: { "kubernetes.io/service-name": "db" } };
  cluster.seed(EndpointSlices, {
    metadata,
    ports: [{ port: 8000 }],
    endpoints: [{ addresses: ["10.0.0.0"] }],
  });

  const { api, interrupt } = cluster;
  const deps = {
    api,
    pods: api.all(Pods),
    lastServer,
    variables: new Map([["HOST", "db"]]),
    signal: interrupt.signal,
  };
  const found = await findReplicas({ namespace, ...client } as ClientWorkloadSpec, deps);
  return found.map(({ name, port }) => (port ? `${name}:${port}` : name)).join(" ");
}

test("a built-in client's replicas include those that its Service doesn't lead to", async () => {
  const clients = [
    { postgres: { host: "$(HOST)", port: 80 } },
    { http: { url: "http://db.shop.svc.cluster.local/api" } },
    { etcd: { endpoints: ["db-0.db:80"] } },
    { namespace: "other", nats: { servers: ["nats://db-0.db.shop:80"] } },
  ];
  for (const client of clients) assert.equal(await find(client), "db-0:8000 db-1:8000 read-0:8000");
  assert.equal(
    await find({ redis: { host: "sentinel", port: 6379 } }, "10.0.0.1"),
    "db-0 db-1 read-0",
  );
});

test("a server outside the cluster must be declared", async () => {
  const postgres = { host: "db.example.com", port: 80 };
  await assert.rejects(find({ postgres }), /no pod was found/);
  assert.equal(await find({ postgres, replicas: { read: false } }), "");
});
