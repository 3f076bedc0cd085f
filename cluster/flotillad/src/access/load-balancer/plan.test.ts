import assert from "node:assert/strict";
import { test } from "node:test";
import type { Node, Service } from "@flotilla/api";
import { planLoadBalancers } from "./plan.ts";

const node = (
  name: string,
  address: string,
  overrides: Partial<Node["metadata"]> = {},
  spec: Node["spec"] = {},
): Node => ({
  metadata: { name, ...overrides },
  spec,
  status: { addresses: [{ type: "InternalIP", address }] },
});
const service = (ip: string, spec: Service["spec"] = {}): Service => ({
  metadata: { namespace: "d", name: "web" },
  spec: { type: "LoadBalancer", ports: [{ port: 80, nodePort: 30080 }], ...spec },
  status: { loadBalancer: { ingress: [{ ip, ipMode: "Proxy" }] } },
});
const nodes = [
  node("b", "172.30.0.22"),
  node("a", "172.30.0.21"),
  node("hidden", "172.30.0.23", {
    labels: { "node.kubernetes.io/exclude-from-external-load-balancers": "" },
  }),
  node(
    "leaving",
    "172.30.0.24",
    {},
    { taints: [{ key: "ToBeDeletedByClusterAutoscaler", effect: "NoSchedule" }] },
  ),
];
const pool = new Set(["172.30.0.200"]);

test("each port is forwarded to its node port on every node that takes traffic", () => {
  const ports = [
    { name: "dns", port: 53, protocol: "UDP", nodePort: 30053 },
    { name: "web", port: 80, nodePort: 30080 },
  ];
  const rules = planLoadBalancers(
    [service("172.30.0.200", { ports })],
    nodes,
    pool,
    "172.30.0.254",
  );
  assert.deepEqual(
    rules.map(({ key, backends, healthPort }) => [key, backends, healthPort]),
    [
      ["TCP 172.30.0.200:80", ["172.30.0.21:30080", "172.30.0.22:30080"], 10256],
      ["UDP 172.30.0.200:53", ["172.30.0.21:30053", "172.30.0.22:30053"], 10256],
    ],
  );
});

test("affinity, source ranges and the health check port are those of the service", () => {
  const spec = {
    sessionAffinity: "ClientIP",
    sessionAffinityConfig: { clientIP: { timeoutSeconds: 60 } },
    loadBalancerSourceRanges: ["10.0.0.0/8"],
    externalTrafficPolicy: "Local",
    healthCheckNodePort: 31000,
  };
  const [rule] = planLoadBalancers([service("172.30.0.200", spec)], nodes, pool, "172.30.0.254");
  assert.deepEqual(
    [rule!.affinityMs, rule!.sources, rule!.healthPort],
    [60_000, ["10.0.0.0/8"], 31000],
  );
});

test("endpoints see the host's address with externalTrafficPolicy: Local", () => {
  const visible = (externalTrafficPolicy: string) =>
    planLoadBalancers(
      [service("172.30.0.200", { externalTrafficPolicy })],
      nodes,
      pool,
      "172.30.0.254",
    )[0]!.preserveSource;
  assert.deepEqual([visible("Local"), visible("Cluster")], [["172.30.0.254/32"], undefined]);
});

test("addresses assigned by another load balancer are ignored", () => {
  assert.deepEqual(planLoadBalancers([service("172.30.0.100")], nodes, pool, "172.30.0.254"), []);
});

test("IPv6 addresses are forwarded to the nodes' IPv6 addresses", () => {
  const addresses = ["172.30.0.21", "fd00:172:30::21"].map((address) => ({
    type: "InternalIP",
    address,
  }));
  const dual: Node = { metadata: { name: "a" }, status: { addresses } };
  const balanced = service("fd00:172:30::200", { externalTrafficPolicy: "Local" });
  const [rule] = planLoadBalancers(
    [balanced],
    [dual],
    new Set(["fd00:172:30::200"]),
    "172.30.0.254",
  );
  assert.deepEqual(
    [rule!.key, rule!.backends],
    ["TCP [fd00:172:30::200]:80", ["[fd00:172:30::21]:30080"]],
  );
  assert.deepEqual(rule!.preserveSource, ["fd00:172:30::254/128"]);
});
