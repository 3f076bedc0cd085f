// Isolated clusters, as `flotilla check` and `chaos explore` create them. The only servers that the
// pods try to reach are this test's own.
// Requires: root
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { clusterLayout, getHostAddress, type Network } from "@flotilla/cluster-spec";
import { createTestImage } from "@flotilla/oci/testing/images.ts";
import { startRegistry } from "@flotilla/oci/testing/registry.ts";
import { CLUSTER_DIRECTORY } from "@flotilla/process/cluster-directory.ts";
import { claimDirectory } from "@flotilla/process/owned-directory.ts";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import { type ClusterFile, ControlService } from "@flotilla/rpc/control";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { ok, ROOT } from "../../support/run.ts";
import { ROOTLESS_USER } from "../../support/users.ts";

const HOST = "host.flotilla.internal";
const DUAL_STACK = `
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
networking: {ipFamily: dual}`;

const PODS = (image: string) => `
apiVersion: v1
kind: Pod
metadata: {name: plain}
spec:
  terminationGracePeriodSeconds: 0
  containers: [{name: main, image: "${image}", command: [/bin/sleep, "3600"]}]
---
apiVersion: v1
kind: Pod
metadata: {name: privileged}
spec:
  terminationGracePeriodSeconds: 0
  hostNetwork: true
  containers:
  - {name: main, image: "${image}", command: [/bin/sleep, "3600"], securityContext: {privileged: true}}
`;

/** Starts a server on all of the host's addresses, which counts its connections. */
async function startCanary(t: TestContext) {
  const server = createServer((_request, response) => response.end("from the host"));
  await once(server.listen(0), "listening");
  t.after(() => server.close());

  const canary = { port: (server.address() as AddressInfo).port, connections: 0 };
  server.on("connection", () => canary.connections++);
  return canary;
}

/** `flotilla up` has no flag for isolation, so this calls flotillad. Returns its process. */
async function createIsolated(
  cluster: TestCluster,
  { file, allowedEgress = [] }: { file?: ClusterFile; allowedEgress?: string[] },
) {
  const layout = clusterLayout(join(cluster.stateDir, cluster.name));
  claimDirectory(layout.state, CLUSTER_DIRECTORY);
  await ok("chown", ["-R", String(cluster.uid ?? 0), cluster.stateDir]);

  const dist = join(ROOT, "dist");
  const [program, args] = cluster.command([`--state-dir=${layout.state}`, `--dist-dir=${dist}`]);
  const daemon = spawn(program, args.with(-3, join(dist, "flotillad.mjs")), {
    env: { PATH: process.env["PATH"], ...cluster.environment },
    stdio: ["ignore", "ignore", "inherit"],
  });
  await eventually("flotillad listens", () => acceptsConnections(layout.controlSocket));

  const patch = JSON.stringify({
    name: cluster.name,
    controlPlanes: 1,
    workers: 1,
    runtime: "process",
    isolation: { allowedEgress },
  });
  await cluster.withControl(async (control) => {
    const progress = control.replies(ControlService.up, {
      cluster: { file, patch },
      timeoutMs: 600_000,
    });
    for await (const _ of progress);
  });
  // This writes the kubeconfig, and must not end the isolation.
  await cluster.flotilla(["up"]);
  return { daemon, layout };
}

/** Runs both pods, with an image from a registry on the host's loopback address. */
async function runPods(t: TestContext, cluster: TestCluster): Promise<void> {
  const registry = await startRegistry();
  t.after(() => registry.close());
  const layer = join(cluster.home, "layer.tar");
  await ok("tar", ["-C", busyboxRootfs(cluster.home), "-cf", layer, "."]);
  registry.push("busybox:1", createTestImage([readFileSync(layer)], { Env: ["PATH=/bin"] }));

  await cluster.apply(PODS(`${registry.host}/busybox:1`));
  await cluster.fastKubectl("wait", "--for=condition=Ready", "pods", "--all", "--timeout=5m");
}

async function get(cluster: TestCluster, pod: string, host: string, port: number) {
  const { stdout, stderr } = await cluster.exec(
    pod,
    "busybox",
    "timeout",
    "20",
    "wget",
    "-qO-",
    `http://${host}:${port}/`,
  );
  return stdout + stderr;
}

async function listBlocked(cluster: TestCluster): Promise<string[]> {
  const { destinations } = await cluster.withControl((control) =>
    control.call(ControlService.listBlockedEgress, {}),
  );
  return destinations.map(({ host, port, protocol }) => `${protocol} ${host}:${port}`);
}

test("without allowed destinations, a cluster has no link to the host", async (t) => {
  const cluster = new TestCluster("closed");
  t.after(() => cluster.destroy());
  const canary = await startCanary(t);
  const { layout } = await createIsolated(cluster, {});
  await runPods(t, cluster);

  assert.ok(!(await ok("ip", ["link"])).includes(layout.id));
  for (const pod of ["plain", "privileged"]) {
    assert.match(await get(cluster, pod, HOST, canary.port), /Connection refused/);
  }
  assert.match(await get(cluster, "plain", "db.example.test", 5432), /Connection refused/);
  const inside = await cluster.exec("plain", "nc", "kubernetes.default", "443", "-e", "true");
  assert.equal(inside.code, 0, inside.stderr);
  assert.match(await get(cluster, "plain", "gone.kubernetes.default", 80), /bad address/);

  assert.deepEqual(await listBlocked(cluster), [
    "TCP db.example.test:5432",
    `TCP ${HOST}:${canary.port}`,
  ]);
  assert.equal(canary.connections, 0);
});

for (const { who, uid, skip } of [{ who: "root", uid: undefined, skip: false }, ROOTLESS_USER]) {
  test(`for ${who}, only the allowed port is open, also after flotillad was killed`, {
    skip,
  }, async (t) => {
    const cluster = new TestCluster("open", uid);
    t.after(() => cluster.destroy());
    const allowed = await startCanary(t);
    const blocked = await startCanary(t);
    const { daemon, layout } = await createIsolated(cluster, {
      file: { text: DUAL_STACK, dir: "/" },
      allowedEgress: [`${HOST}:${allowed.port}`],
    });
    await runPods(t, cluster);

    const network: Network = JSON.parse(readFileSync(layout.clusterFile, "utf8")).spec.network;
    const hostIPv4 = getHostAddress(network, "IPv4");
    const hostIPv6 = `[${getHostAddress(network, "IPv6")}]`;
    const checkPorts = async (host: string) => {
      for (const pod of ["plain", "privileged"]) {
        assert.equal(await get(cluster, pod, host, allowed.port), "from the host");
        assert.match(await get(cluster, pod, host, blocked.port), /Connection refused/);
      }
    };
    await checkPorts(HOST);
    if (uid === undefined) await checkPorts(hostIPv6);
    const routes = await ok("sh", ["-c", "ip -4 route; ip -6 route"]);
    for (const route of routes.split("\n").filter((line) => line.includes(layout.id))) {
      assert.ok(!route.includes(network.podSubnet) && !route.includes(network.ipv6!.podSubnet));
    }

    daemon.kill("SIGKILL");
    await once(daemon, "exit");
    await checkPorts(hostIPv4);
    await cluster.flotilla(["start"]);
    await checkPorts(HOST);

    assert.deepEqual(await listBlocked(cluster), [`TCP ${HOST}:${blocked.port}`]);
    assert.equal(blocked.connections, 0);
  });
}
