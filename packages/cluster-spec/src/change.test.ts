import assert from "node:assert/strict";
import { test } from "node:test";
import { planChange } from "./change.ts";
import type { ClusterFlags } from "./gen/fields.ts";
import { DEFAULT_NETWORK } from "./network.ts";
import { type ClusterSpec, defaultNodes, listNodes, validateSpec } from "./spec.ts";
import { createSpec, parseUp } from "./testing/up.ts";

const SPEC: ClusterSpec = {
  name: "a",
  nodes: defaultNodes(3, 2),
  runtime: "process",
  failover: "default",
  apiPort: 6443,
  loadBalancer: "172.30.0.1",
  dockerEndpoint: "unix:///x",
  network: DEFAULT_NETWORK,
  flags: { "kube-apiserver": { v: "2" } },
};

const change = (flags: ClusterFlags, file?: string) =>
  planChange({ spec: SPEC, status: {} }, parseUp(flags, file));

/** Request, rejections, resulting workers, nodes to remove. */
const COUNTS: [ClusterFlags, string[], string, string][] = [
  [{}, [], "worker1 worker2", ""],
  [{ workers: 4 }, [], "worker1 worker2 worker3 worker4", ""],
  [{ workers: 1 }, [], "worker1 worker2", "worker2"],
  [
    { controlPlanes: 1, runtime: "docker", upstream: "1.34.3", grpcTransport: "grpc-js" },
    [
      "--control-planes is 3 and cannot become 1",
      "--runtime is process and cannot become docker",
      "--grpc-transport is builtin and cannot become grpc-js",
      "--upstream is not set and cannot become 1.34.3",
    ],
    "worker1 worker2",
    "",
  ],
];
for (const [request, refused, workers, toRemove] of COUNTS) {
  test(`a second up with ${JSON.stringify(request)}`, () => {
    const plan = change(request);
    assert.deepEqual(plan.refused, refused);
    const names = listNodes(plan.spec).flatMap(({ role, name }) =>
      role === "worker" ? [name] : [],
    );
    assert.equal(names.join(" "), workers);
    assert.equal(plan.toRemove.join(" "), toRemove);
  });
}

test("flags persist until they are overridden or unset", () => {
  assert.deepEqual(change({ workers: 3 }).flagged, []);
  const withFlag = change({ apiserverFlag: ["max-requests-inflight=9"] });
  assert.deepEqual(withFlag.spec.flags["kube-apiserver"], { v: "2", "max-requests-inflight": "9" });
  assert.deepEqual(withFlag.flagged, ["kube-apiserver"]);
  const withoutFlag = change({ apiserverFlag: ["v-"] });
  assert.deepEqual(withoutFlag.spec.flags["kube-apiserver"], {});
});

test("a file is authoritative: nodes are matched by name, and flags missing from it are removed", () => {
  const nodes = ["cp1", "cp2", "cp3"]
    .map((name) => `- {role: control-plane, name: ${name}}\n`)
    .join("");
  const file = `nodes:\n${nodes}- {role: worker, name: worker2, kubeletFlags: {max-pods: 9}}\n- {role: worker, name: big}\n`;

  const plan = change({}, file);
  assert.deepEqual(plan.refused, []);
  assert.deepEqual(plan.toRemove, ["worker1"]);
  assert.deepEqual(
    listNodes(plan.spec)
      .slice(3)
      .map(({ name, address, kubeletFlags }) => [name, address, kubeletFlags]),
    [
      ["worker1", "172.30.0.21", undefined],
      ["worker2", "172.30.0.22", { "max-pods": "9" }],
      ["big", "172.30.0.23", undefined],
    ],
  );
  assert.deepEqual(plan.flagged, ["kube-apiserver"]);

  const other = `networking: {podSubnet: 10.0.0.0/16}\nnodes: [{role: control-plane}]\n`;
  assert.deepEqual(change({}, other).refused, [
    "networking.podSubnet is 10.244.0.0/16 and cannot become 10.0.0.0/16",
    "nodes: the control planes are cp1, cp2, cp3 and cannot become cp1",
  ]);
});

test("with a file and --workers, the file's workers keep their settings and count first", () => {
  const planes = "- {role: control-plane}\n".repeat(3);
  const file = `nodes:\n${planes}- {role: worker, name: worker2, kubeletFlags: {max-pods: 9}}\n- {role: worker, name: big}\n`;
  const plan = (workers: number) => {
    const { spec, toRemove, refused } = change({ workers }, file);
    assert.deepEqual(refused, []);
    const nodes = spec.nodes.slice(3);
    assert.deepEqual(nodes[1]?.kubeletFlags, { "max-pods": "9" });
    return { names: nodes.map(({ name }) => name).join(" "), toRemove };
  };

  assert.deepEqual(plan(1), { names: "worker1 worker2", toRemove: ["worker1"] });
  assert.deepEqual(plan(2), { names: "worker1 worker2 big", toRemove: ["worker1"] });
  assert.deepEqual(plan(3), { names: "worker1 worker2 big", toRemove: [] });
  assert.deepEqual(plan(4), { names: "worker1 worker2 big worker3", toRemove: [] });
});

test("repeating the options of the first up changes nothing", () => {
  const flags = {
    cloud: true,
    tracing: true,
    registry: true,
    cpus: "2",
    featureGates: "A=true",
  } as const;
  const file =
    "networking: {ipFamily: dual, podSubnet: 10.50.0.0/16}\ncontrolPlane: {certSANs: [a]}";
  const before = createSpec(flags, file);

  for (const desired of [parseUp(flags, file), parseUp({})]) {
    const { spec, refused } = planChange({ spec: before, status: {} }, desired);
    assert.deepEqual(refused, []);
    assert.deepEqual(spec, before);
  }
});

test("no request ends or widens a cluster's isolation", () => {
  const before = { ...SPEC, isolation: { allowedEgress: [] } };
  assert.deepEqual(
    planChange({ spec: before, status: {} }, parseUp({}, "")).spec.isolation,
    before.isolation,
  );

  for (const isolation of [null, { allowedEgress: ["example.com"] }]) {
    const { spec, refused } = planChange({ spec: before, status: {} }, { patch: { isolation } });
    assert.deepEqual(refused, ["isolation cannot be changed"]);
    assert.deepEqual(spec.isolation, before.isolation);
  }
});

test("another release of upstream is left to an upgrade", () => {
  const release = { version: "1.34.3", etcdVersion: "3.6.5", directory: "/new" };
  const before = { ...SPEC, upstream: { sources: ["1.33.4", "/bin"], release } };
  const plan = (upstream: string) =>
    planChange({ spec: before, status: {} }, parseUp({ upstream }));

  for (const known of ["1.33.4", "/bin", "1.34.3"]) assert.equal(plan(known).upgradeTo, undefined);
  assert.deepEqual([plan("1.35.0").upgradeTo, plan("1.35.0").refused], ["1.35.0", []]);
});

test("on blank nodes, flags stay as they are, and only blank workers can be removed", () => {
  const status = { memberships: { worker1: "control-plane" as const } };
  const refusals = (request: ClusterFlags) =>
    planChange({ spec: { ...SPEC, blank: {} }, status }, parseUp(request)).refused;

  assert.deepEqual(refusals({ blank: true, controlPlanes: 3, workers: 1 }), []);
  assert.deepEqual(refusals({ workers: 0, failover: "fast" }), [
    "--failover cannot be changed, because kubeadm writes the nodes' files",
    "worker1 can only be removed after: kubeadm reset",
  ]);
});

test("a blank node can't mount the user's files where kubeadm would delete them", () => {
  const validate =
    (path: string, readOnlyMounts: string[] = []) =>
    () =>
      validateSpec({
        ...SPEC,
        blank: {},
        nodes: SPEC.nodes.map((node) => ({ ...node, mounts: { [path]: "/home" }, readOnlyMounts })),
      });

  for (const path of ["/var/lib", "/var/lib/etcd", "/etc/kubernetes/pki/mine"]) {
    assert.throws(validate(path), /'kubeadm reset' empties/);
  }
  assert.doesNotThrow(validate("/var/lib/kubelet/config.json", ["/var/lib/kubelet/config.json"]));
  assert.doesNotThrow(validate("/etc/kubernetes/policies"));
});
