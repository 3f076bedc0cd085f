import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import type { ApiClient } from "@flotilla/client";
import type { RequestDeps } from "./attempt.ts";
import { reachableUrl } from "./http.ts";
import { createHttpConnection } from "./http-connection.ts";
import { probeAttempt } from "./probes.ts";
import { prometheusAttempt } from "./prometheus.ts";

const signal = new AbortController().signal;

test("a Prometheus probe succeeds if every value meets the criteria", async (t) => {
  const paths: string[] = [];
  const vector = (...values: string[]) => ({
    resultType: "vector",
    result: values.map((value) => ({ metric: {}, value: [1, value] })),
  });
  const responses: Record<string, object> = {
    up: { status: "success", data: vector("1", "1") },
    some: { status: "success", data: vector("1", "0") },
    nan: { status: "success", data: vector("NaN") },
    infinite: { status: "success", data: vector("+Inf") },
    none: { status: "success", data: vector() },
    "scalar(5)": { status: "success", data: { resultType: "scalar", result: [1, "5"] } },
    "up{": { status: "error", errorType: "bad_data", error: "parse error" },
  };

  const server = createServer((request, response) => {
    const url = new URL(request.url!, "http://x");
    paths.push(url.pathname);
    response.end(JSON.stringify(responses[url.searchParams.get("query")!]));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/prometheus/`;

  const probeOnce = async (query: string, criteria: "==" | "!=" | ">", value: number) =>
    (
      await prometheusAttempt({ url, query, criteria, value }, {
        connectHttp: createHttpConnection,
      } as RequestDeps)
    )(signal);

  await probeOnce("up", "==", 1);
  await probeOnce("scalar(5)", ">", 4);
  await assert.rejects(probeOnce("some", "==", 1), /some is 0, and not == 1/);
  await probeOnce("infinite", ">", 4);
  await assert.rejects(probeOnce("nan", "!=", 0), /nan is NaN/);
  await assert.rejects(probeOnce("none", "==", 1), /none has no value/);
  await assert.rejects(probeOnce("up{", "==", 1), /parse error/);
  assert.equal(paths[0], "/prometheus/api/v1/query");
});

test("a condition is read as kubectl wait does it", async () => {
  const items = [
    { metadata: { name: "a" }, status: { conditions: [{ type: "Available", status: "True" }] } },
    { metadata: { name: "b" }, status: { conditions: [{ type: "Available", status: "False" }] } },
  ];

  const listed: unknown[] = [];
  const list = async (type: unknown) => {
    listed.push(type);
    return { items };
  };
  const api = { list } as unknown as ApiClient;

  const probe = { name: "p", interval: "1s", timeout: "1s", when: [] };
  const probeOnce = async (name?: string) => {
    const condition = {
      resource: "deployments.v1.apps",
      namespace: "x",
      type: "Available",
      status: "True",
      ...(name ? { name } : {}),
    };
    return (await probeAttempt({ ...probe, condition }, { api } as unknown as RequestDeps))(signal);
  };

  await probeOnce("a");
  await assert.rejects(probeOnce(), /b: Available is False/);
  await assert.rejects(probeOnce("c"), /there is no deployments "c"/);
  assert.deepEqual(listed[0], {
    group: "apps",
    version: "v1",
    resource: "deployments",
    kind: "deployments",
    namespaced: true,
  });
});

test("a Service name resolves to a socket to its cluster IP, or to a forwarded port if it is headless", async () => {
  const ports = [{ port: 80, nodePort: 30080 }, { port: 8080 }, { port: 9090, nodePort: 30090 }];
  const metadata = { name: "web", namespace: "shop" };
  const spec = { ports, clusterIP: "10.96.0.7" };
  const api = { get: async () => ({ metadata, spec }) } as unknown as ApiClient;
  const serviceUrls = async () => [
    "http://127.0.0.1:1080",
    "http://127.0.0.1:1085",
    "http://127.0.0.1:1090",
  ];
  const requests = {
    api,
    serviceUrls,
    openTunnel: async (address: string) => `socket to ${address}`,
  } as unknown as RequestDeps;

  const openTunnel = (url: string) =>
    reachableUrl(url, requests).then(({ url: { href }, socketPath }) => socketPath ?? href);

  assert.equal(await openTunnel("http://web.shop:8080/"), "socket to 10.96.0.7:8080");
  assert.equal(await openTunnel("http://web.shop/"), "socket to 10.96.0.7:80");

  spec.clusterIP = "None";
  assert.equal(
    await openTunnel("http://web.shop.svc:9090/health?x=1"),
    "http://127.0.0.1:1090/health?x=1",
  );
  assert.equal(await openTunnel("http://web.shop/"), "http://127.0.0.1:1080/");
  assert.equal(await openTunnel("http://172.30.0.21:30080/"), "http://172.30.0.21:30080/");
  await assert.rejects(openTunnel("http://web.shop:81/"), /shop\/web has no port 81/);
});
