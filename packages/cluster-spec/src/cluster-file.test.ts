import assert from "node:assert/strict";
import { test } from "node:test";
import { buildSpec } from "./build-spec.ts";
import { getNetworkOptions } from "./choose-network.ts";
import { parseClusterFile, parseDesiredCluster } from "./cluster-file.ts";
import { withFlags } from "./flags.ts";

const HEAD = "kind: Cluster\napiVersion: flotilla.dev/v1alpha1\n";

test("a file is defaulted: names, addresses, host paths, flags as strings, feature gates for every component but etcd", () => {
  const { document } = parseClusterFile(
    `${HEAD}
name: dev
featureGates: {Some: true}
flags: {apiServer: {v: 4, allow-privileged: false}}
nodes:
- role: worker
  name: cp1
- role: control-plane
  extraMounts: [{hostPath: ./secrets, containerPath: /etc/secrets/, readOnly: true}]
  extraPortMappings: [{containerPort: 30080, hostPort: 8080}]
- role: worker
  taints: [{key: only, value: gpu, effect: NoSchedule}]
`,
    "/home/me",
    () => true,
  );

  const spec = buildSpec(document);
  assert.deepEqual(spec.nodes, [
    {
      name: "cp2",
      role: "control-plane",
      address: "172.30.0.11",
      mounts: { "/etc/secrets": "/home/me/secrets" },
      readOnlyMounts: ["/etc/secrets"],
      ports: [{ hostPort: 8080, listenAddress: "127.0.0.1", targetPort: 30080 }],
    },
    { name: "cp1", role: "worker", address: "172.30.0.21" },
    { name: "worker1", role: "worker", address: "172.30.0.22", taints: ["only=gpu:NoSchedule"] },
  ]);
  assert.deepEqual(spec.flags["kube-apiserver"], {
    v: "4",
    "allow-privileged": "false",
    "feature-gates": "Some=true",
  });
  assert.deepEqual(spec.flags.kubelet, { "feature-gates": "Some=true" });
  assert.equal(spec.flags.etcd, undefined);
});

test("the CIDRs of an IPv6-only cluster can be set", () => {
  const { document } = parseClusterFile(
    `${HEAD}networking: {ipFamily: ipv6, podSubnet: "fd00:1::/56"}`,
    "/",
  );
  assert.deepEqual(getNetworkOptions(document), { ipFamily: "ipv6", podSubnet: "fd00:1::/56" });
});

const INVALID: [string, RegExp][] = [
  ["[", /not YAML/],
  ["- a", /holds no object/],
  [
    "kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha3\n",
    /apiVersion: Unsupported value: "kind.x-k8s.io\/v1alpha3"/,
  ],
  [`${HEAD}nodez: []`, /nodez: Forbidden: unknown field/],
  [`${HEAD}metadata: {name: a}`, /metadata: Forbidden: unknown field/],
  [`${HEAD}isolation: {allowedEgress: []}`, /isolation: Forbidden: unknown field/],
  [`${HEAD}nodes: []`, /nodes: Invalid value/],
  [`${HEAD}nodes: [null]`, /nodes\[0\]: Invalid value/],
  [
    `${HEAD}nodes: [{role: control-plane, image: x}]`,
    /nodes\[0\]\.image: Forbidden: unknown field/,
  ],
  [
    `${HEAD}nodes: [{role: master}]`,
    /nodes\[0\]\.role: Unsupported value: "master": supported values: "control-plane", "worker"/,
  ],
  [`${HEAD}nodes: [{role: worker}]`, /nodes: Required value: one must have the role control-plane/],
  [
    `${HEAD}nodes: [{role: control-plane, name: a}, {role: worker, name: a}]`,
    /nodes\[1\]\.name: Duplicate value: "a"/,
  ],
  [
    `${HEAD}nodes: [{role: control-plane, kubeletFlags: {port: 1}}]`,
    /nodes\[0\]\.kubeletFlags\.port: Forbidden/,
  ],
  [
    `${HEAD}nodes: [{role: control-plane, labels: {a b: c}}]`,
    /nodes\[0\]\.labels: Invalid value: "a b"/,
  ],
  [
    `${HEAD}nodes: [{role: control-plane, taints: [{key: a b, effect: NoSchedule}]}]`,
    /nodes\[0\]\.taints\[0\]\.key: Invalid value: "a b"/,
  ],
  [
    `${HEAD}nodes: [{role: control-plane, extraMounts: [{hostPath: no/such, containerPath: /x}]}]`,
    /nodes\[0\]\.extraMounts\[0\]\.hostPath: Invalid value: "no\/such": there is no \/no\/such/,
  ],
  [
    `${HEAD}flags: {apiServer: {secure-port: 1}}`,
    /flags\.apiServer\.secure-port: Forbidden: the cluster assigns each node/,
  ],
  [`${HEAD}flags: {apiServer: {v: [1]}}`, /flags\.apiServer\.v: Invalid value/],
  [
    `${HEAD}networking: {podSubnet: 10.96.0.0/16}`,
    /networking\.podSubnet: .*overlaps 10\.96\.0\.0\/12/,
  ],
  [
    `${HEAD}networking: {serviceSubnet: 172.30.0.0/16}`,
    /networking\.serviceSubnet: .*overlaps 172\.30\.0\.0\/24/,
  ],
  [
    `${HEAD}networking: {podSubnet: "10.1.0.0/16,fd00:1::/56"}`,
    /networking\.podSubnet: .*IPv6 ranges need ipFamily: dual/,
  ],
  [
    `${HEAD}networking: {ipFamily: dual, podSubnet: "fd00:1::/64"}`,
    /networking\.podSubnet: .*is too small: use \/56/,
  ],
  [
    `${HEAD}networking: {ipFamily: ipv6, podSubnet: 10.1.0.0/16}`,
    /networking\.podSubnet: .*IPv4 ranges need ipFamily: dual or ipv4/,
  ],
  [
    `${HEAD}networking: {ipFamily: ipv6, podSubnet: "fd00:172:30::/56"}`,
    /networking\.podSubnet: .*overlaps fd00:172:30::\/64/,
  ],
  [
    `${HEAD}networking: {podSubnet: 10.1.2.3/16}`,
    /networking\.podSubnet: .*beginning at its first address/,
  ],
];
for (const [text, message] of INVALID) {
  test(`rejects ${JSON.stringify(text.replace(HEAD, "")).slice(0, 70)}`, () => {
    assert.throws(() => parseClusterFile(text, "/"), message);
  });
}

test("a patch is validated like a file", () => {
  const expected = {
    "": /not JSON/,
    "[]": /Invalid value/,
    '{"workers": -1}': /workers: Invalid value/,
    '{"deniesHostAccess": false}': /deniesHostAccess: Forbidden/,
    '{"nodes": [{"role": "control-plane"}]}': /nodes: Forbidden/,
    '{"isolation": {"allowedEgress": ["a b"]}}': /--allow-egress "a b"/,
  };
  for (const [patch, message] of Object.entries(expected)) {
    assert.throws(() => parseDesiredCluster({ patch }), { name: "SpecError", message });
  }
});

test("the user's flags override the cluster's; node labels and admission plugins are appended", () => {
  const args = [
    "--v=0",
    "--node-labels=role=",
    "--etcd-servers=https://a:1,https://b:1",
    "--enable-admission-plugins=NodeRestriction",
  ];
  const first = { v: "4", "node-labels": "a=b", "enable-admission-plugins": "AlwaysPullImages" };
  assert.deepEqual(withFlags(args, first, { v: "5", new: "" }), [
    "--v=5",
    "--node-labels=role=,a=b",
    "--etcd-servers=https://a:1,https://b:1",
    "--enable-admission-plugins=NodeRestriction,AlwaysPullImages",
    "--new=",
  ]);
});
