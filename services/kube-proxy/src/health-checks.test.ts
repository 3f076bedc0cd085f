import assert from "node:assert/strict";
import { test } from "node:test";
import type { EndpointSlice, Service } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import type { Page } from "@flotilla/process";
import { HealthCheckServers, planHealthChecks } from "./health-checks.ts";

const service = (name: string, port: number, policy: "Local" | "Cluster" = "Local") =>
  ({
    metadata: { namespace: "d", name },
    spec: {
      type: "LoadBalancer",
      externalTrafficPolicy: policy,
      healthCheckNodePort: port,
      ports: [
        { name: "a", port: 1 },
        { name: "b", port: 2 },
      ],
    },
  }) as Service;

/**
 * Creates an EndpointSlice. An endpoint is written as address@node, such as "10.1.0.1@w1", and a
 * trailing "-" means not ready.
 */
const slice = (name: string, ...endpoints: string[]): EndpointSlice => ({
  metadata: { namespace: "d", name, labels: { "kubernetes.io/service-name": name } },
  addressType: "IPv4",
  ports: [
    { name: "a", port: 81 },
    { name: "b", port: 82 },
  ],
  endpoints: endpoints.map((text) => {
    const [ip, nodeName] = text.replace("-", "").split("@");
    return { addresses: [ip!], nodeName, conditions: { ready: !text.endsWith("-") } };
  }),
});

test("each ready endpoint on this node is counted once, for services with the external traffic policy Local", () => {
  const slices = [
    slice("web", "10.1.0.1@w1", "10.1.0.2@w1", "10.1.0.3@w1-", "10.2.0.1@w2"),
    slice("wide", "10.1.0.1@w1"),
  ];
  const checks = planHealthChecks(
    [service("web", 32001), service("wide", 32002, "Cluster"), service("none", 32003)],
    slices,
    "w1",
  );
  assert.deepEqual(
    [...checks.values()].map(({ port, localEndpoints }) => [port, localEndpoints]),
    [
      [32001, 2],
      [32003, 0],
    ],
  );
});

test("the port reports the number of endpoints until the service is deleted", async () => {
  const open = new Map<string, () => Promise<Page>>();
  const servers = new HealthCheckServers({
    log: silentLogger,
    healthy: () => true,
    serve: async (address, responder) => {
      open.set(address, responder);
      return { close: () => open.delete(address) };
    },
  });

  const sync = (...endpoints: string[]) =>
    servers.sync(planHealthChecks([service("web", 32001)], [slice("web", ...endpoints)], "w1"), [
      "127.0.0.1",
      "::1",
    ]);
  const get = async () => {
    const { code, headers, body } = await open.get("127.0.0.1:32001")!();
    return [code, headers?.["X-Load-Balancing-Endpoint-Weight"], body];
  };
  const text = (count: number) =>
    `{\n\t"service": {\n\t\t"namespace": "d",\n\t\t"name": "web"\n\t},\n\t"localEndpoints": ${count},\n\t"serviceProxyHealthy": true\n}`;

  sync("10.1.0.1@w1");
  assert.deepEqual([...open.keys()], ["127.0.0.1:32001", "[::1]:32001"]);
  assert.deepEqual(await get(), [200, "1", text(1)]);

  sync("10.2.0.1@w2");
  assert.deepEqual(await get(), [503, "0", text(0)]);

  servers.sync(new Map(), ["127.0.0.1", "::1"]);
  await new Promise(setImmediate);
  assert.equal(open.size, 0);
});

test("the port of a service that belongs to another proxy is left to that proxy", () => {
  const foreign = service("web", 32001);
  foreign.metadata.labels = { "service.kubernetes.io/service-proxy-name": "other" };
  assert.equal(planHealthChecks([foreign], [], "w1").size, 0);
});

test("endpoints of headless services aren't counted", () => {
  const headless = slice("web", "10.1.0.1@w1");
  headless.metadata.labels = { ...headless.metadata.labels, "service.kubernetes.io/headless": "" };
  assert.equal(
    planHealthChecks([service("web", 32001)], [headless], "w1").get(32001)!.localEndpoints,
    0,
  );
});

test("a dual-stack pod is counted once", () => {
  const slices = [
    slice("web", "10.1.0.1@w1"),
    { ...slice("web", "fd00::1@w1"), addressType: "IPv6" },
  ];
  assert.equal(
    planHealthChecks([service("web", 32001)], slices, "w1").get(32001)!.localEndpoints,
    1,
  );
});
