import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod, Service } from "@flotilla/api";
import { portsOfPod, portsOfService } from "./forwarded-ports.ts";

const POD = {
  metadata: { name: "web-1" },
  spec: {
    containers: [
      {
        name: "web",
        ports: [
          { name: "http", containerPort: 8080 },
          { name: "dns", containerPort: 53, protocol: "UDP" },
        ],
      },
    ],
  },
} as Pod;
const SERVICE = {
  metadata: { name: "web" },
  spec: {
    clusterIP: "10.0.0.1",
    ports: [
      { name: "first", port: 80, targetPort: "http", protocol: "TCP" },
      { name: "second", port: 81, targetPort: 9090, protocol: "TCP" },
    ],
  },
} as Service;

test("pod ports can be given by number or name", () => {
  assert.deepEqual(portsOfPod(["8080", "80:http", ":http", "http"], POD), [
    { local: 8080, remote: 8080 },
    { local: 80, remote: 8080 },
    { local: 0, remote: 8080 },
    { local: 8080, remote: 8080 },
  ]);
  assert.throws(
    () => portsOfPod(["1:nothing"], POD),
    /Pod 'web-1' does not have a named port 'nothing'/,
  );
  assert.throws(() => portsOfPod(["5353:dns"], POD), /UDP protocol is not supported for dns/);
  assert.throws(() => portsOfPod(["x:80"], POD), /error parsing local port 'x'/);
  assert.throws(() => portsOfPod(["80:"], POD), /remote port cannot be empty/);
});

test("Service ports map to their target ports", () => {
  assert.deepEqual(portsOfService(["80", "8081:second", "first"], SERVICE, POD), [
    { local: 80, remote: 8080 },
    { local: 8081, remote: 9090 },
    { local: 80, remote: 8080 },
  ]);
  assert.throws(
    () => portsOfService([":82"], SERVICE, POD),
    /Service web does not have a service port 82/,
  );
  assert.throws(
    () => portsOfService([":x"], SERVICE, POD),
    /Service 'web' does not have a named port 'x'/,
  );
});
