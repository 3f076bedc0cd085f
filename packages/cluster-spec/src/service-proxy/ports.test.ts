import assert from "node:assert/strict";
import { test } from "node:test";
import type { Service } from "@flotilla/api";
import { findPort, mainPort, type PortOfService, serviceHosts } from "./ports.ts";

const service = (...ports: PortOfService[]): Service =>
  ({ metadata: { namespace: "default", name: "web" }, spec: { ports } }) as Service;

test("a name without a port selects port 80, or the first suitable one", () => {
  const both = [
    { name: "https", port: 443 },
    { name: "metrics", port: 9100 },
    { name: "http", port: 80 },
  ] as PortOfService[];
  assert.equal(mainPort(both, { secure: false })?.port, 80);
  assert.equal(mainPort(both, { secure: true })?.port, 443);
  assert.equal(
    mainPort([{ port: 6379 }, { port: 8080 }] as PortOfService[], { secure: false })?.port,
    8080,
  );
  assert.equal(mainPort([{ port: 443 }] as PortOfService[], { secure: false })?.port, 443);
  assert.deepEqual(
    [findPort(both, "9100")?.name, findPort(both, "metrics")?.port, findPort(both, "web-0")],
    ["metrics", 9100, undefined],
  );
});

test("only ports that may speak HTTP get a hostname", () => {
  const port = (port: number, more: Partial<PortOfService> = {}) =>
    ({ port, ...more }) as PortOfService;
  assert.deepEqual(serviceHosts(service(port(80), port(443), port(9100, { name: "metrics" }))), [
    "web.default.svc.localhost",
    "443.web.default.svc.localhost",
    "metrics.web.default.svc.localhost",
  ]);
  assert.deepEqual(serviceHosts(service(port(5432))), []);
  assert.deepEqual(serviceHosts(service(port(80, { protocol: "UDP" }))), []);
  assert.deepEqual(serviceHosts(service(port(7000, { appProtocol: "postgresql" }))), []);
  assert.deepEqual(serviceHosts(service(port(7000, { appProtocol: "https" }))), [
    "web.default.svc.localhost",
  ]);
});
