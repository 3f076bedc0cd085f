// Tests a cluster with the simulated cloud provider, as described in docs/guides/cloud.md.
// `npm test -- --suite cloud` runs it. It needs root.
import assert from "node:assert/strict";
import { chmodSync, rmSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { needsNewNode, upstreamSuite } from "./upstream.ts";

/** Both workers are in the same zone, so that a volume can move from one to the other. */
const FILE = `kind: Cluster
apiVersion: flotilla.dev/v1alpha1
failover: fast
cloud: { region: south, zones: [madrid, berlin], nodeGroups: [{ name: pool, max: 2 }] }
nodes:
  - { role: control-plane, labels: { topology.kubernetes.io/zone: berlin } }
  - { role: worker, labels: { topology.kubernetes.io/zone: madrid } }
  - { role: worker, labels: { topology.kubernetes.io/zone: madrid } }
`;

const WRITER = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "writer" },
  spec: {
    selector: { matchLabels: { app: "writer" } },
    strategy: { type: "Recreate" },
    template: {
      metadata: { labels: { app: "writer" } },
      spec: {
        terminationGracePeriodSeconds: 0,
        securityContext: { fsGroup: 4711 },
        volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
        containers: [
          {
            name: "c",
            image: "busybox:1",
            command: ["sh", "-c", "echo $HOSTNAME >> /data/log; sleep 100000"],
            volumeMounts: [{ name: "data", mountPath: "/data" }],
          },
        ],
      },
    },
  },
};
const CLAIM = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "data" },
  spec: {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "cloud-disk",
    resources: { requests: { storage: "1Gi" } },
  },
};

describe("a cluster with the simulated cloud provider", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const cluster = new TestCluster("e2e-cloud");
  const rootfs = busyboxRootfs();
  const node = async (name: string) =>
    (await cluster.json("get", "nodes")).items.find((one: any) => one.metadata.name === name);
  const taints = async (name: string): Promise<string[]> =>
    ((await node(name))?.spec.taints ?? []).map(({ key }: any) => key);
  const cloud = async (what: string): Promise<any[]> =>
    JSON.parse(await cluster.flotilla(["cloud", "ls", what, "-o", "json"]));
  const apply = (...objects: object[]) =>
    cluster.tryKubectl(["apply", "-f", "-"], {
      stdin: JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }),
    });

  before(async () => {
    chmodSync(rootfs, 0o755);
    await cluster.flotilla(["up", "--runtime", "process", "--config", "-"], { stdin: FILE });
    await cluster.flotilla(["image", "add", "busybox:1", "--path", rootfs]);
  });
  after(async () => {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });

  test("nodes have a providerID, a zone and a region, and pods reach those of other nodes by the cloud's routes", async () => {
    for (const [name, zone] of Object.entries({
      cp1: "berlin",
      worker1: "madrid",
      worker2: "madrid",
    })) {
      const { metadata, spec, status } = await node(name);
      assert.match(spec.providerID, new RegExp(`^flotilla:///${zone}/i-[0-9a-f]{8}$`));
      assert.equal(metadata.labels["topology.kubernetes.io/region"], "south");
      assert.ok(
        status.conditions.some(
          ({ type, reason }: any) => type === "NetworkUnavailable" && reason === "RouteCreated",
        ),
      );
    }
    assert.equal((await cloud("routes")).length, 3);
  });

  test("a load balancer keeps serving when an instance is stopped, and that node is tainted", async () => {
    const command = ["sh", "-c", "echo hello > /www/index.html; httpd -f -p 8080 -h /www"];
    await cluster.kubectl(
      "create",
      "deployment",
      "web",
      "--image=busybox:1",
      "--replicas=2",
      "--",
      ...command,
    );
    await cluster.kubectl(
      "expose",
      "deployment",
      "web",
      "--port=80",
      "--target-port=8080",
      "--type=LoadBalancer",
    );

    const ip = await eventually(
      "an address",
      async () =>
        (await cluster.json("get", "service", "web")).status.loadBalancer.ingress?.[0]?.ip,
    );
    const responds = async () =>
      (await (await fetch(`http://${ip}/`, { signal: AbortSignal.timeout(3_000) })).text()) ===
      "hello\n";
    await eventually("a response", async () => (await responds().catch(() => false)) || undefined);

    await cluster.flotilla(["cloud", "stop", "worker1"]);
    const shutdown = "node.cloudprovider.kubernetes.io/shutdown";
    await eventually(
      "the taint",
      async () => (await taints("worker1")).includes(shutdown) || undefined,
    );
    await eventually("a response", async () => (await responds().catch(() => false)) || undefined);

    await cluster.flotilla(["cloud", "start", "worker1"]);
    await eventually(
      "no taint",
      async () => !(await taints("worker1")).includes(shutdown) || undefined,
    );
  });

  test("a volume follows its pod to another node, with its data", async () => {
    const applied = await apply(CLAIM, WRITER);
    assert.equal(applied.code, 0, applied.stderr);

    const pod = async () =>
      (await cluster.json("get", "pods", "-l", "app=writer")).items.find(
        ({ metadata, status }: any) => !metadata.deletionTimestamp && status.phase === "Running",
      );
    const first = await eventually("the pod runs", pod);

    await cluster.kubectl("cordon", first.spec.nodeName);
    await cluster.kubectl("delete", "pod", first.metadata.name);
    const second = await eventually("the next pod runs", pod);
    assert.notEqual(second.spec.nodeName, first.spec.nodeName);
    assert.equal(
      (await cluster.kubectl("exec", second.metadata.name, "--", "cat", "/data/log")).split("\n")
        .length,
      3,
    );

    const [volume] = await cloud("volumes");
    const owner = (await cloud("instances")).find(({ id }) => id === volume.instance);
    assert.equal(owner.name, second.spec.nodeName);

    const volumes = `${cluster.stateDir}/${cluster.name}/cloud/volumes`;
    const removal = `rm ${volumes}/${volume.id}/log 2>&1; true`;
    assert.match(
      await cluster.flotilla(["ssh", first.spec.nodeName], { stdin: removal }),
      /Read-only/,
    );

    await cluster.kubectl("uncordon", first.spec.nodeName);
    await cluster.kubectl("delete", "deployment/writer", "pvc/data");
    await eventually(
      "the volume is gone",
      async () => (await cloud("volumes")).length === 0 || undefined,
    );
  });

  test("the autoscaler adds a node for unschedulable pods", async () => {
    const applied = await apply(needsNewNode("big"));
    assert.equal(applied.code, 0, applied.stderr);
    await eventually(
      "the pod runs",
      async () => (await cluster.json("get", "deployment", "big")).status.readyReplicas,
    );
    const [pool] = await cloud("node-groups");
    assert.equal(pool.target, 1);
    const [added] = (await cloud("instances")).filter(({ group }) => group === "pool");
    assert.equal((await node(added.name)).status.capacity.cpu, "1");
    await cluster.kubectl("delete", "deployment", "big");
    await eventually(
      "the node leaves",
      async () => (await node(added.name)) === undefined || undefined,
    );
    assert.equal((await cloud("node-groups"))[0].target, 0);
  });

  test("a node is deleted with its instance", async () => {
    await cluster.flotilla(["cloud", "delete", "worker2"]);
    await eventually(
      "the node is gone",
      async () => (await node("worker2")) === undefined || undefined,
    );
  });

  upstreamSuite(cluster);
});
