import assert from "node:assert/strict";
import { test } from "node:test";
import { planChange } from "./change.ts";
import { createSpec, parseUp } from "./testing/up.ts";

const parseNodePorts = (nodePorts: string) => parseUp({ nodePorts }).patch.nodePorts;

const REGISTRY_CASES: {
  before?: number;
  option?: string;
  file?: string;
  after: number | undefined;
}[] = [
  { after: undefined },
  { option: "on", after: 5001 },
  { file: "registry: {}", after: 5001 },
  { before: 6000, after: 6000 },
  { before: 6000, option: "on", after: 6000 },
  { before: 6000, option: "off", file: "registry: {}", after: undefined },
  { before: 6000, file: "", after: undefined },
  { before: 6000, file: "registry: {port: 6001}", after: 6001 },
  { option: "6002", file: "registry: {port: 6001}", after: 6002 },
];

test("--registry takes precedence over the cluster file, and that over the cluster's current port", () => {
  for (const each of REGISTRY_CASES) {
    const before = createSpec({ registry: each.before?.toString() });
    assert.equal(
      planChange({ spec: before, status: {} }, parseUp({ registry: each.option }, each.file)).spec
        .registryPort,
      each.after,
      JSON.stringify(each),
    );
  }
});

test("--node-ports is a port or a range", () => {
  assert.deepEqual(["", "off", "30080", "30080-30082"].map(parseNodePorts), [
    undefined,
    [],
    [30080],
    [30080, 30081, 30082],
  ]);
});

test("invalid ports are rejected", () => {
  for (const text of ["0", "65536", "1e3", "yes", "30002-30001", "30000-30100", "30000,30001"]) {
    assert.throws(() => parseUp({ registry: text }), /--registry/);
    assert.throws(() => parseNodePorts(text), /--node-ports/);
  }
});

test("flags override the file's component flags, proxy mode and feature gates", () => {
  const { flags } = createSpec(
    { proxyMode: "userspace", featureGates: "B=false", etcdFlag: ["a-", "--c=1", "c=2"] },
    "networking: {kubeProxyMode: nftables}\nfeatureGates: {A: true}\nflags: {etcd: {a: 1, b: 1}}",
  );
  assert.deepEqual(flags.etcd, { b: "1", c: "2" });
  assert.deepEqual(flags["kube-proxy"], { "proxy-mode": "userspace", "feature-gates": "B=false" });
});
