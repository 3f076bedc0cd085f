import assert from "node:assert/strict";
import { test } from "node:test";
import type { Node } from "@flotilla/api";
import { computeAllocatable, machineCapacity } from "./capacity.ts";
import { cniConfig } from "./cni.ts";
import { parseTaint } from "./registration.ts";
import { desiredRoutes, parseKernelRoutes, parseRoutes, routeChanges } from "./routes.ts";
import { type NodeReport, nodeStatus, statusChanged, statusPatch } from "./status.ts";

const node = (name: string, podCIDR?: string, address?: string): Node =>
  ({
    metadata: { name },
    spec: { podCIDR },
    status: { addresses: address ? [{ type: "InternalIP", address }] : [] },
  }) as never;

test("routes to the pods of other nodes change with the nodes", () => {
  const nodes = [
    node("me", "10.244.0.0/24", "172.30.0.21"),
    node("a", "10.244.1.0/24", "172.30.0.22"),
    node("new"),
    node("b", "10.244.2.0/24", "172.30.0.23"),
  ];
  const expected = desiredRoutes(nodes, "me");
  const present = parseRoutes(
    "10.244.1.0/24 via 172.30.0.22 dev eth0 \n10.244.2.0/24 via 172.30.0.99 dev eth0\n10.244.7.0/24 via 172.30.0.27 dev eth0\n",
  );
  assert.deepEqual(
    routeChanges(expected, present).map((args) => args.join(" ")),
    ["replace 10.244.2.0/24 172.30.0.23", "del 10.244.7.0/24 172.30.0.27"],
  );
  assert.deepEqual(routeChanges(expected, expected), []);
});

test("existing routes are read from the kernel's routing table", () => {
  const table = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\t01001EAC\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth0\t0001F40A\t16001EAC\t0003\t0\t0\t0\t00FFFFFF\t0\t0\t0
eth0\t00001EAC\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
`;
  assert.deepEqual(parseKernelRoutes(table), [
    { cidr: "0.0.0.0/0", via: "172.30.0.1" },
    { cidr: "10.244.1.0/24", via: "172.30.0.22" },
  ]);
});

test("the CNI configuration contains the pod CIDR, and portmap only if it is needed", () => {
  const plugins = (hostPorts: boolean) =>
    (cniConfig(["10.244.3.0/24"], "/x", hostPorts) as { plugins: { type: string }[] }).plugins.map(
      (p) => p.type,
    );
  assert.deepEqual(plugins(false), ["bridge"]);
  assert.deepEqual(plugins(true), ["bridge", "portmap"]);
});

test("capacity can be overridden, and reserved amounts of any resource aren't allocatable", () => {
  const host = { cpus: 4, memoryBytes: 8 * 2 ** 30, diskBytes: 2 ** 30 };
  const capacity = machineCapacity(host, {
    maxPods: 110,
    override: { cpu: "2", "example.com/gpu": "4" },
  });
  assert.deepEqual(
    [capacity["cpu"], capacity["memory"], capacity["pods"]],
    ["2", "8388608Ki", "110"],
  );
  const left = computeAllocatable(capacity, [
    { cpu: "200m", memory: "1Gi", "example.com/gpu": "1" },
    { cpu: "300m" },
  ]);
  assert.deepEqual(
    [left["cpu"], left["memory"], left["example.com/gpu"], left["pods"]],
    ["1500m", "7340032Ki", "3", "110"],
  );
});

const report = (problems: string[], nowMs: number): NodeReport => ({
  machineInfo: { hostname: "n1" } as never,
  supplementalGroupsPolicy: false,
  handlers: [],
  nodeIPs: ["1.2.3.4"],
  port: 10250,
  capacity: { cpu: "1" },
  reserved: [],
  devices: { capacity: {}, allocatable: {} },
  containerRuntimeVersion: "docker://20",
  images: [],
  pressures: [],
  problems,
  nowMs,
});

test("a resource that a client adds to the capacity becomes allocatable, and is removed with it", () => {
  const first = nodeStatus(undefined, report([], 0));
  const added = {
    ...first,
    capacity: { ...first.capacity, "nvidia.com/gpu": "4", "kubernetes.io/odd": "1", memory: "7" },
  };
  const second = nodeStatus(added, report([], 0));
  assert.deepEqual(second.capacity, { cpu: "1", "nvidia.com/gpu": "4" });
  assert.deepEqual(second.allocatable, { cpu: "1", "nvidia.com/gpu": "4" });
  const third = nodeStatus({ ...second, capacity: { cpu: "1" } }, report([], 0));
  assert.deepEqual(third.allocatable, { cpu: "1" });
  assert.deepEqual((statusPatch(second, third) as Node["status"])!.allocatable, {
    cpu: "1",
    "nvidia.com/gpu": null,
  });
});

test("a new heartbeat isn't a change, and a problem sets Ready to False with the reason", () => {
  const first = nodeStatus(undefined, report([], 0));
  const second = nodeStatus(first, report([], 60_000));
  assert.equal(statusChanged(first, second), false);
  assert.equal(
    second.conditions!.at(-1)!.lastTransitionTime,
    first.conditions!.at(-1)!.lastTransitionTime,
  );
  const third = nodeStatus(second, report(["container runtime is down"], 120_000));
  assert.equal(statusChanged(second, third), true);
  const { type, status, reason, message } = third.conditions!.at(-1)!;
  assert.deepEqual(
    [type, status, reason, message],
    ["Ready", "False", "KubeletNotReady", "container runtime is down"],
  );
  const foreign = {
    ...first,
    conditions: [...first.conditions!, { type: "NetworkUnavailable", status: "False" }],
  } as never;
  assert.ok(
    nodeStatus(foreign, report([], 0)).conditions!.some((c) => c.type === "NetworkUnavailable"),
  );
});

test("a node without images doesn't rewrite its status in a loop", () => {
  // The API server omits an empty list.
  const { images: _omitted, ...stored } = nodeStatus(undefined, report([], 0));
  assert.equal(statusChanged(stored, nodeStatus(stored, report([], 60_000))), false);
});

test("taints are parsed from the flag's text", () => {
  assert.deepEqual(parseTaint("a/b=c:NoSchedule"), {
    key: "a/b",
    value: "c",
    effect: "NoSchedule",
  });
  assert.deepEqual(parseTaint("a:NoExecute"), { key: "a", effect: "NoExecute" });
  assert.throws(() => parseTaint("a=b"), /invalid taint/);
});
