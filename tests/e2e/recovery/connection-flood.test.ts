// Floods the servers of a real cluster with connections that never authenticate.
// Requires: root
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { after, before, test } from "node:test";
import { connect as connectTls } from "node:tls";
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
let floods = 0;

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

    await cluster.kubectl("create", "configmap", `during-${++floods}`);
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

test("the scheduler requires a token, and keeps its client's connection in a flood", async (t) => {
  const [{ address: host }] = (await cluster.json("get", "node/cp1")).status.addresses;
  await cluster.kubectl(
    "create",
    "clusterrolebinding",
    "scraper",
    "--clusterrole=cluster-admin",
    "--serviceaccount=default:default",
  );
  const token = (await cluster.kubectl("create", "token", "default")).trim();
  const socket = connectTls({ host, port: 10259, rejectUnauthorized: false });
  t.after(() => socket.destroy());
  const scrape = async (headers: string) => {
    socket.write(`HEAD /metrics HTTP/1.1\r\nHost: scheduler\r\n${headers}\r\n`);
    return String(await once(socket, "data"));
  };

  assert.match(await scrape(""), /^HTTP\/1.1 403/);
  assert.match(await scrape(`Authorization: Bearer ${token}\r\n`), /^HTTP\/1.1 200/);

  const keepAlive = setInterval(
    () => socket.write("HEAD /livez HTTP/1.1\r\nHost: scheduler\r\n\r\n"),
    500,
  );
  await flood(host, 10259).finally(() => clearInterval(keepAlive));
  assert.ok(!socket.closed);
});

test("the dashboard limits unauthenticated connections", async () => {
  const [, port] = /127\.0\.0\.1:(\d+)/.exec(await cluster.flotilla(["open", "--print"])) ?? [];
  await flood("127.0.0.1", Number(port));
});
