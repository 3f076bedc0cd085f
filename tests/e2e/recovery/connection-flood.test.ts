// Floods the servers of a real cluster with connections that never authenticate.
// Requires: root
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { after, before, test } from "node:test";
import { until } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";

const MAX_UNAUTHENTICATED = 2048;
const NODE_PORTS = {
  etcd: [2379, 2380, 2381],
  "the API server": [6443, 6444],
  "the kubelet": [10250],
  "kube-proxy": [10249, 10256],
  "the controller manager": [10257],
  "the scheduler": [10259],
};

const cluster = new TestCluster("e2e-flood");

before(() => cluster.flotilla(["up", "--runtime=process", "--control-planes=1", "--workers=0"]));
after(() => cluster.destroy());

/** Expects that the surplus connections are closed, and that the cluster works meanwhile. */
async function flood(host: string, port: number): Promise<void> {
  const sockets: Socket[] = [];
  try {
    while (sockets.length < MAX_UNAUTHENTICATED + 100) {
      const socket = connect(port, host).on("error", () => {}); // the server may reset it
      sockets.push(socket.resume());
      await once(socket, "connect");
    }

    const countOpen = () => sockets.filter(({ closed }) => !closed).length;
    await until(() => countOpen() <= MAX_UNAUTHENTICATED);

    await cluster.kubectl("create", "configmap", `during-${port}`);
    await cluster.kubectl("get", "--raw", "/api/v1/nodes/cp1/proxy/healthz");

    // An idle timeout would have closed the others by now.
    assert.ok(countOpen() > MAX_UNAUTHENTICATED - 20, `${countOpen()} are open on port ${port}`);
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}

for (const [server, ports] of Object.entries(NODE_PORTS)) {
  test(`${server} limits unauthenticated connections`, async () => {
    const [{ address }] = (await cluster.json("get", "node/cp1")).status.addresses;
    for (const port of ports) await flood(address, port);
  });
}

test("the dashboard limits unauthenticated connections", async () => {
  const [, port] = /127\.0\.0\.1:(\d+)/.exec(await cluster.flotilla(["open", "--print"])) ?? [];
  await flood("127.0.0.1", Number(port));
});
