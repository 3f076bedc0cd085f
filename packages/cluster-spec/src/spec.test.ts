import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_NETWORK, getNodeAddresses, type Network } from "./network.ts";
import {
  apiServiceAddress,
  type ClusterSpec,
  defaultNodes,
  dnsAddress,
  listNodes,
  validateSpec,
  withNode,
} from "./spec.ts";

const SPEC: ClusterSpec = {
  name: "a",
  nodes: defaultNodes(3, 2),
  runtime: "process",
  failover: "default",
  apiPort: 6443,
  loadBalancer: "172.30.0.1",
  dockerEndpoint: "unix:///x",
  network: DEFAULT_NETWORK,
  flags: {},
};

test("nodes get sequential names and addresses; a new one takes the first free ones", () => {
  assert.deepEqual(
    listNodes(SPEC).map((m) => `${m.name} ${m.role} ${m.address}`),
    [
      "cp1 control-plane 172.30.0.11",
      "cp2 control-plane 172.30.0.12",
      "cp3 control-plane 172.30.0.13",
      "worker1 worker 172.30.0.21",
      "worker2 worker 172.30.0.22",
    ],
  );
  const without = SPEC.nodes.filter(({ name }) => name !== "worker1");
  assert.deepEqual(withNode(without, "worker").at(-1), {
    name: "worker1",
    role: "worker",
    address: "172.30.0.21",
  });
});

test("system Services have fixed offsets in the Service CIDR", () => {
  assert.deepEqual([apiServiceAddress(SPEC), dnsAddress(SPEC)], ["10.96.0.1", "10.96.0.10"]);
  const other = { ...SPEC, network: { ...DEFAULT_NETWORK, serviceSubnet: "192.168.255.240/28" } };
  assert.deepEqual(
    [apiServiceAddress(other), dnsAddress(other)],
    ["192.168.255.241", "192.168.255.250"],
  );
});

test("node addresses follow the cluster's IP families", () => {
  const [node] = SPEC.nodes;
  const ipv6 = { podSubnet: "fd00:10:244::/56", serviceSubnet: "fd00:10:96::/112" };
  const addresses = (network: Network) => getNodeAddresses(network, node!.address);
  assert.deepEqual(addresses(DEFAULT_NETWORK), ["172.30.0.11"]);
  assert.deepEqual(addresses({ ...DEFAULT_NETWORK, ipv6 }), ["172.30.0.11", "fd00:172:30::11"]);
  assert.deepEqual(addresses({ ...DEFAULT_NETWORK, ...ipv6 }), ["fd00:172:30::11"]);
});

for (const [name, message] of [
  ["A", /--name "A"/],
  ["a-", /--name "a-"/],
  ["a".repeat(33), /--name/],
] as const) {
  test(`rejects the name ${name}`, () =>
    assert.throws(() => validateSpec({ ...SPEC, name }), message));
}

for (const [controlPlanes, workers, message] of [
  [0, 1, /--control-planes 0: use 1 to 7/],
  [8, 1, /--control-planes 8/],
  [1, -1, /--workers -1/],
] as const) {
  test(`rejects ${controlPlanes} control plane nodes and ${workers} workers`, () =>
    assert.throws(() => defaultNodes(controlPlanes, workers), message));
}

test("workers get the same addresses in whatever order they are added", () => {
  let nodes = defaultNodes(1, 0);
  for (const name of ["worker3", "worker1", "worker2"]) nodes = withNode(nodes, "worker", { name });

  const sorted = nodes.toSorted((a, b) => a.name.localeCompare(b.name));
  assert.deepEqual(sorted, defaultNodes(1, 3));
});
