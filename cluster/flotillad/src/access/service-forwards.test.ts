import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { EndpointSlices, type Service, Services } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/fake-client.ts";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { FakeClock } from "@flotilla/testing";
import { ServiceForwards } from "./service-forwards.ts";

const dir = mkdtempSync(join(tmpdir(), "flotilla-forwards-"));
const socket = join(dir, "forward.sock");
const DEAD_POD = "10.244.2.9";
/** A fake relay. It responds with the address in the CONNECT request. */
const relay = createServer((client) => {
  client.once("data", (line) => {
    if (line.includes(DEAD_POD)) {
      client.end("ERROR connection refused\n");
    } else {
      client.end(`OK\nHTTP/1.1 200 OK\r\nconnection: close\r\n\r\n${String(line).split(" ")[1]}`);
    }
  });
});
before(() => listenUnix(relay, socket));

const clock = new FakeClock();
const api = new FakeApiClient(clock);
const forwards = new ServiceForwards(socket, () => api, {
  log: silentLogger,
  clock,
  findNodeAddress: () => "172.30.0.21",
});
after(() => {
  forwards.close();
  relay.close();
  rmSync(dir, { recursive: true });
});

const service = (name: string, spec: Service["spec"]) =>
  api.seed(Services, { metadata: { namespace: "d", name }, spec });
const fetchTargets = async (name: string) => {
  const urls = await forwards.urls("d", name);
  return Promise.all(
    urls.map(async (url) => (await (await fetch(url.replace("https", "http"))).text()).trim()),
  );
};

test("every TCP port of a Service gets a port on the host", async () => {
  service("plain", {
    clusterIP: "10.96.0.7",
    ports: [{ port: 80 }, { name: "dns", port: 53, protocol: "UDP" }],
  });
  service("open", {
    type: "NodePort",
    clusterIP: "10.96.0.8",
    ports: [{ port: 443, nodePort: 32767 }],
  });
  service("headless", { clusterIP: "None", ports: [{ name: "web", port: 80, targetPort: 8080 }] });
  api.seed(EndpointSlices, {
    metadata: {
      namespace: "d",
      name: "headless-x",
      labels: { "kubernetes.io/service-name": "headless" },
    },
    addressType: "IPv4",
    ports: [{ name: "web", port: 8080 }],
    endpoints: [
      { addresses: ["10.244.1.4"], conditions: { ready: false } },
      { addresses: ["10.244.1.5"], conditions: { ready: true } },
    ],
  });

  assert.deepEqual(await fetchTargets("plain"), ["10.96.0.7:80"]);
  assert.deepEqual(await fetchTargets("open"), ["172.30.0.21:32767"]);
  assert.match((await forwards.urls("d", "open"))[0]!, /^https:/);
  assert.deepEqual(await fetchTargets("headless"), ["10.244.1.5:8080"]);
});

test("the endpoints of a headless Service take turns, and one that refuses is not hidden", async () => {
  service("half-dead", { clusterIP: "None", ports: [{ name: "web", port: 80 }] });
  api.seed(EndpointSlices, {
    metadata: {
      namespace: "d",
      name: "half-dead-x",
      labels: { "kubernetes.io/service-name": "half-dead" },
    },
    addressType: "IPv4",
    ports: [{ name: "web", port: 80 }],
    endpoints: ["10.244.1.5", DEAD_POD].map((address) => ({
      addresses: [address],
      conditions: { ready: true },
    })),
  });

  for (let round = 0; round < 2; round++) {
    assert.deepEqual(await fetchTargets("half-dead"), ["10.244.1.5:80"]);
    await assert.rejects(fetchTargets("half-dead"), /fetch failed/);
  }
});

test("a node port that only some nodes serve is not used", async () => {
  service("local", {
    type: "NodePort",
    externalTrafficPolicy: "Local",
    clusterIP: "10.96.0.6",
    ports: [{ port: 80, nodePort: 32766 }],
  });

  assert.deepEqual(await fetchTargets("local"), ["10.96.0.6:80"]);
});

test("a port keeps its number when flotillad restarts, and follows a Service that is recreated", async () => {
  const [url] = await forwards.urls("d", "plain");
  const saved = forwards.list();
  forwards.close();
  await forwards.restore(saved);
  assert.deepEqual(await forwards.urls("d", "plain"), [url]);
  await api.delete(Services, "plain", { namespace: "d" });
  service("plain", { clusterIP: "10.96.0.9", ports: [{ port: 80 }] });
  clock.advance(1000);
  assert.deepEqual(await fetchTargets("plain"), ["10.96.0.9:80"]);
});

test("a Service without a backend in the cluster is rejected", async () => {
  service("far", { type: "ExternalName", externalName: "example.com" });
  await assert.rejects(forwards.urls("d", "far"), /is an ExternalName for example\.com/);
  await assert.rejects(forwards.urls("d", "none"), /there is no service "none"/);
});
