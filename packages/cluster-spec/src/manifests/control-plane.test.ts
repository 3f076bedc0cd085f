import assert from "node:assert/strict";
import { test } from "node:test";
import { isWithin } from "@flotilla/base";
import { parse } from "yaml";
import { clusterLayout } from "../layout.ts";
import { DEFAULT_NETWORK } from "../network.ts";
import { NODE_PATHS } from "../node-paths.ts";
import { type ClusterSpec, defaultNodes, listNodes } from "../spec.ts";
import { controlPlanePods } from "./control-plane.ts";
import { staticPodManifest } from "./static-pod.ts";
import { componentVolumes } from "./volumes.ts";

const SPEC: ClusterSpec = {
  name: "a",
  nodes: defaultNodes(3, 0),
  network: DEFAULT_NETWORK,
  flags: {},
  runtime: "process",
  failover: "default",
  apiPort: 6443,
  loadBalancer: "172.30.0.1",
  dockerEndpoint: "",
};

function buildArgs(component: string, spec = SPEC, node = "cp2"): string[] {
  const found = listNodes(spec).find((m) => m.name === node)!;
  return controlPlanePods(spec, found, clusterLayout("/s").node(node)).find(
    (pod) => pod.component === component,
  )!.args;
}

test("every etcd member's --initial-cluster lists all members", () => {
  const initial = buildArgs("etcd").find((arg) => arg.startsWith("--initial-cluster="));
  assert.equal(
    initial,
    "--initial-cluster=cp1=https://172.30.0.11:2380,cp2=https://172.30.0.12:2380,cp3=https://172.30.0.13:2380",
  );
});

test("upstream's etcd gets only flags that it knows", () => {
  const release = { version: "1.34.3", etcdVersion: "3.6.5", directory: "/bin" };
  const upstream = { sources: [], release };
  const builtin = buildArgs("etcd").filter(
    (arg) => !buildArgs("etcd", { ...SPEC, upstream }).includes(arg),
  );
  assert.deepEqual(builtin, ["--experimental-fault-injection=true"]);
});

test("an API server only knows its local etcd member, or with the shortcut lists it first", () => {
  assert.ok(buildArgs("kube-apiserver").includes("--etcd-servers=https://172.30.0.12:2379"));

  const servers = buildArgs("kube-apiserver", { ...SPEC, failover: "fast" }).find((arg) =>
    arg.startsWith("--etcd-servers="),
  );
  assert.equal(
    servers,
    "--etcd-servers=https://172.30.0.12:2379,https://172.30.0.11:2379,https://172.30.0.13:2379",
  );
});

test("with IPv6 only, etcd uses IPv4 and the API server's address is IPv6", () => {
  const network = {
    ...DEFAULT_NETWORK,
    podSubnet: "fd00:10:244::/56",
    serviceSubnet: "fd00:10:96::/112",
  };
  const args = (component: string) => buildArgs(component, { ...SPEC, network });
  assert.ok(args("etcd").includes("--listen-peer-urls=https://172.30.0.12:2380"));
  for (const arg of [
    "--advertise-address=fd00:172:30::12",
    "--bind-address=::",
    "--service-cluster-ip-range=fd00:10:96::/112",
  ]) {
    assert.ok(args("kube-apiserver").includes(arg), arg);
  }
  assert.ok(
    args("kube-controller-manager").includes(
      "--load-balancer-addresses=fd00:172:30::200-fd00:172:30::250",
    ),
  );
});

test("in a cloud, the cloud controller manager handles load balancers", () => {
  const cloud = { region: "eu-1", zones: ["eu-1a"], nodeGroups: [] };
  const has = (spec: ClusterSpec) =>
    buildArgs("kube-controller-manager", spec).some((arg) =>
      arg.startsWith("--load-balancer-addresses="),
    );
  assert.deepEqual([has(SPEC), has({ ...SPEC, cloud })], [true, false]);
  assert.ok(
    buildArgs("cloud-controller-manager", { ...SPEC, cloud }).includes(
      "--cloud-config=/s/nodes/cp2/etc/kubernetes/cloud.json",
    ),
  );
});

test("only fast failover shortens elections, leases, node timeouts and tolerations", () => {
  const flags = (spec: ClusterSpec) =>
    ["etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"]
      .flatMap((c) => buildArgs(c, spec))
      .filter((arg) => /election|heartbeat|retry|lease|monitor|toleration/.test(arg));
  assert.deepEqual(flags(SPEC), []);
  assert.ok(flags({ ...SPEC, failover: "fast" }).includes("--experimental-early-election=true"));
  assert.ok(flags({ ...SPEC, failover: "fast" }).includes("--node-monitor-grace-period=4s"));
  assert.ok(
    flags({ ...SPEC, failover: "fast" }).includes("--default-unreachable-toleration-seconds=30"),
  );
});

test("the user's flags replace the cluster's", () => {
  const args = buildArgs("kube-apiserver", {
    ...SPEC,
    flags: { "kube-apiserver": { "authorization-mode": "RBAC", v: "2" } },
  });
  assert.deepEqual(
    args.filter((arg) => /^--(authorization-mode|v)=/.test(arg)),
    ["--authorization-mode=RBAC", "--v=2"],
  );
});

test("every file that a component's flags name is in one of its volumes", () => {
  const node = listNodes(SPEC)[0]!;
  for (const pod of controlPlanePods(SPEC, node, NODE_PATHS)) {
    const { spec } = parse(
      staticPodManifest(pod, "image:1", componentVolumes(SPEC, pod.component)),
    );
    const mounts: { mountPath: string }[] = spec.containers[0].volumeMounts;
    const paths = pod.args.flatMap((arg) => /^--[^=]+=(\/.*)/.exec(arg)?.[1] ?? []);
    assert.notDeepEqual(paths, []);
    for (const path of paths) {
      assert.ok(
        mounts.some(({ mountPath }) => isWithin(path, mountPath)),
        `${pod.component}: ${path}`,
      );
    }
  }
});

test("a manifest is a pod that needs no API server to run", () => {
  const node = listNodes(SPEC)[0]!;
  for (const pod of controlPlanePods(SPEC, node, clusterLayout("/s").node("cp1"))) {
    const manifest = parse(staticPodManifest(pod, "image:1"));
    assert.equal(manifest.metadata.namespace, "kube-system");
    assert.equal(manifest.metadata.labels.tier, "control-plane");
    assert.equal(manifest.spec.hostNetwork, true);
    assert.equal(manifest.spec.runtimeClassName, undefined);
    assert.equal(manifest.spec.volumes, undefined);
  }
});

test("a $ in the state directory is escaped from variable expansion", () => {
  const [etcd] = controlPlanePods(SPEC, listNodes(SPEC)[0]!, clusterLayout("/$$(x)").node("cp1"));
  assert.ok(etcd && staticPodManifest(etcd, "image:1").includes("--data-dir=/$$$$(x)/nodes/"));
});
