import assert from "node:assert/strict";
import { test } from "node:test";
import { buildSpec } from "./build-spec.ts";
import { parseClusterFile } from "./cluster-file.ts";

function parse(fields: string) {
  const text = `kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n${fields}`;
  const { document, notes } = parseClusterFile(text, "/work", () => true);
  return { ...buildSpec(document), document, notes };
}

test("kind: the default is a single node, which runs pods", () => {
  assert.deepEqual(parse("").nodes, [
    { name: "cp1", role: "control-plane", address: "172.30.0.11", taints: [] },
  ]);
  assert.deepEqual(
    parse("nodes: [{}, {role: worker}]").nodes?.map(({ name, taints }) => [name, taints]),
    [
      ["cp1", undefined],
      ["worker1", undefined],
    ],
  );
});

test("kind: networking, APIs, ports and kubeadm's flags are translated", () => {
  const file = parse(`
name: demo
runtimeConfig: { api/beta: "true", api/alpha: false }
networking: { apiServerAddress: 127.0.0.1, apiServerPort: -1, podSubnet: 10.50.0.0/16, disableDefaultCNI: false, kubeProxyMode: nftables }
kubeadmConfigPatches:
  - |
    kind: ClusterConfiguration
    apiServer: { extraArgs: [{ name: v, value: "2" }] }
    etcd: { local: { extraArgs: { snapshot-count: "500" } } }
  - "{ kind: JoinConfiguration, nodeRegistration: { kubeletExtraArgs: { max-pods: 20 } } }"
nodes:
  - role: worker
    image: kindest/node:v1.36.1
    labels: { tier: web }
  - role: control-plane
    kubeadmConfigPatches:
      - "{ kind: InitConfiguration, nodeRegistration: { taints: [], kubeletExtraArgs: { node-labels: ingress-ready=true } } }"
    extraPortMappings:
      - { containerPort: 53, hostPort: 5353, protocol: udp }
      - { containerPort: 53, hostPort: 5353 }
`);

  assert.deepEqual(
    [file.name, file.document.networking],
    ["demo", { podSubnet: "10.50.0.0/16", disableDefaultCNI: false }],
  );
  assert.deepEqual(file.flags, {
    etcd: { "snapshot-count": "500" },
    "kube-apiserver": { "runtime-config": "api/beta=true,api/alpha=false", v: "2" },
    "kube-proxy": { "proxy-mode": "nftables" },
  });

  const [controlPlane, worker] = file.nodes ?? [];
  assert.deepEqual(
    [controlPlane?.kubeletFlags, controlPlane?.taints],
    [{ "node-labels": "ingress-ready=true" }, []],
  );
  assert.deepEqual(
    controlPlane?.ports?.map(({ protocol }) => protocol),
    ["UDP", undefined],
  );
  assert.deepEqual([worker?.kubeletFlags, worker?.labels], [{ "max-pods": "20" }, { tier: "web" }]);
});

const REFUSED: [fields: string, message: RegExp][] = [
  [
    "networking: { dnsSearch: [a], kubeProxyMode: ipvs }",
    /dnsSearch: Forbidden: nodes have.*\n.*kubeProxyMode: Forbidden/,
  ],
  ["networking: { apiServerAddress: 0.0.0.0 }", /apiServerAddress: Forbidden/],
  ["networking: { dnsSearch: [] }", /dnsSearch: Forbidden/],
  ["containerdConfigPatches: [x]", /containerdConfigPatches: Forbidden.*registries.yaml/],
  ["nodes: [{ image: 'mine/node:v1.34.3' }]", /nodes\[0\].image: Forbidden/],
  [
    "nodes: [{ image: 'kindest/node:v1.33.1' }, { image: 'kindest/node:v1.34.3' }]",
    /nodes\[1\].image: Invalid.*1.33.1/,
  ],
  [
    "nodes: [{ extraMounts: [{ hostPath: /a, containerPath: /a, propagation: Bidirectional }] }]",
    /extraMounts\[0\].propagation: Forbidden/,
  ],
  [
    "nodes: [{ extraPortMappings: [{ containerPort: 1, hostPort: 1, protocol: SCTP }] }]",
    /extraPortMappings\[0\].protocol: Unsupported/,
  ],
  [
    "nodes: [{ extraPortMappings: [{ containerPort: 1 }] }]",
    /extraPortMappings\[0\].hostPort: Required/,
  ],
  [
    "kubeadmConfigPatches: ['{ kind: ClusterConfiguration, networking: { dnsDomain: a } }']",
    /\[0\].networking: Forbidden/,
  ],
  [
    "kubeadmConfigPatches: ['{ kind: KubeletConfiguration, cpuManagerPolicy: static }']",
    /kubeadmConfigPatches\[0\]: Forbidden: cpuManagerPolicy: "static" is not supported/,
  ],
  ["runtime: docker", /runtime: Forbidden: unknown field/],
];

test("kind: fields without a meaning here are refused with their path", () => {
  for (const [fields, message] of REFUSED) assert.throws(() => parse(fields), message, fields);
});

test("an image of another version selects upstream's components", () => {
  const select = (tag: string) =>
    parseClusterFile(
      `kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes: [{ image: "kindest/node:${tag}" }]`,
      "/",
    ).document.upstream;

  assert.equal(select("v1.34.3@sha256:abc"), "1.34.3");
  assert.equal(select("v1.36.0"), undefined);
});

test("kind: a label's value needs no quotes", () => {
  const { nodes } = parse("nodes: [{ labels: { ingress-ready: true, rack: 7 } }]");
  assert.deepEqual(nodes?.[0]?.labels, { "ingress-ready": "true", rack: "7" });
});

test("kind: a patch for an old version of kubeadm's API doesn't apply", () => {
  const withPatch = (version: string) =>
    parse(`kubeadmConfigPatches:
  - |
    apiVersion: kubeadm.k8s.io/${version}
    kind: ClusterConfiguration
    apiServer: { extraArgs: { v: "4" } }`);

  assert.deepEqual(withPatch("v1beta2"), parse(""));
  assert.notDeepEqual(withPatch("v1beta3"), parse(""));
});

test("kind: patches configure all kubelets, kube-proxy, and the API server's names and volumes", () => {
  const { flags, controlPlane } = parse(`kubeadmConfigPatches:
  - "{ kind: KubeletConfiguration, maxPods: 200, evictionHard: { nodefs.available: 5% } }"
  - "{ kind: KubeProxyConfiguration, metricsBindAddress: 0.0.0.0 }"
  - |
    kind: ClusterConfiguration
    etcd: { local: { extraArgs: { listen-metrics-urls: "http://0.0.0.0:2381" } } }
    apiServer:
      certSANs: [docker]
      extraVolumes: [{ name: logs, hostPath: /a, mountPath: /b }]`);

  assert.deepEqual(flags, {
    etcd: {},
    kubelet: { "max-pods": "200", "eviction-hard": "nodefs.available<5%" },
    "kube-proxy": { "metrics-bind-address": "0.0.0.0:10249" },
  });
  assert.deepEqual(controlPlane, {
    certSANs: ["docker"],
    extraVolumes: [{ component: "kube-apiserver", name: "logs", hostPath: "/a", mountPath: "/b" }],
  });
});

test("kind: the iptables mode becomes the nftables mode, and a note says so", () => {
  for (const fields of [
    "networking: { kubeProxyMode: iptables }",
    "kubeadmConfigPatches: ['{ kind: KubeProxyConfiguration, mode: iptables }']",
  ]) {
    const { flags, notes } = parse(fields);
    assert.deepEqual(flags["kube-proxy"], { "proxy-mode": "nftables" });
    assert.match(String(notes), /nftables instead of iptables/);
  }
});

test("kind: a note names a node's patch that kubeadm join wouldn't read", () => {
  const patch = "kubeadmConfigPatches: ['{ kind: KubeletConfiguration, maxPods: 5 }']";
  const { notes } = parse(`nodes: [{}, { role: worker, ${patch} }]`);
  assert.match(String(notes), /KubeletConfiguration has no effect on nodes\[1\]/);
});

test("kind: JSON patches add to what merge patches have set", () => {
  const withOperations = (...operations: object[]) =>
    parse(`kubeadmConfigPatches: ["{ kind: ClusterConfiguration, apiServer: { certSANs: [a] } }"]
kubeadmConfigPatchesJSON6902:
  - { group: kubeadm.k8s.io, version: v1beta3, kind: ClusterConfiguration, patch: '${JSON.stringify(operations)}' }`);
  const add = (path: string, value: string) => ({ op: "add", path, value });

  const { controlPlane, flags } = withOperations(
    add("/apiServer/certSANs/-", "b"),
    add("/scheduler/extraArgs/v", "4"),
  );
  assert.deepEqual(controlPlane?.certSANs, ["a", "b"]);
  assert.deepEqual(flags["kube-scheduler"], { v: "4" });

  assert.throws(() => withOperations({ op: "remove", path: "/a" }), /\[0\].patch: Forbidden/);
  assert.throws(() => withOperations(add("/networking/dnsDomain", "a")), /\[0\].patch: Forbidden/);
  assert.throws(() => withOperations(add("/apiServer/certSANs/0", "c")), /\[0\].patch: Forbidden/);
});
