import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod, Stored } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { asStored } from "@flotilla/client/fake/index.ts";
import { type FaultContext, NoTargetError } from "../fault-kind.ts";
import { networkChaos } from "../network-chaos.ts";

const pod = (name: string, nodeName: string, podIP: string, more: object = {}): Stored<Pod> =>
  asStored({
    metadata: {
      name,
      namespace: more && "system" in more ? "kube-system" : "default",
      uid: `uid-${name}`,
      labels: { app: name },
    },
    spec: { nodeName, containers: [], ...more },
    status: { phase: "Running", podIPs: [{ ip: podIP }] },
  } as unknown as Pod);
const component = (name: string, node: string) => ({
  name: `${name}-${node}`,
  component: name,
  node,
  pid: 1,
  state: "running",
  restarts: 0,
  leader: false,
});
const never = () => Promise.reject(new Error("not expected"));

const CONTEXT: FaultContext = {
  random: seededRandom(1),
  namespace: "default",
  api: {} as ApiClient,
  pods: [
    pod("web", "worker1", "10.244.3.2"),
    pod("db", "worker2", "10.244.4.2"),
    pod("agent", "worker1", "172.30.0.21", { hostNetwork: true }),
    pod("etcd-cp1", "cp1", "172.30.0.11", { system: true }),
    pod("kube-scheduler-cp1", "cp1", "172.30.0.11", { system: true }),
    pod("etcd-cp2", "cp2", "172.30.0.12", { system: true }),
  ],
  nodes: [],
  services: [
    {
      namespace: "default",
      name: "db",
      addresses: ["10.96.0.5"],
      endpoints: [{ address: "10.244.4.2", port: 5432 }],
    },
    {
      namespace: "shop",
      name: "shared",
      addresses: ["10.96.0.6"],
      endpoints: [
        { address: "10.244.4.2", port: 80 },
        { address: "10.244.9.9", port: 80 },
      ],
    },
    {
      namespace: "shop",
      name: "set",
      addresses: [],
      endpoints: [0, 1].map((i) => ({ address: `10.244.7.${i}`, port: 0, hostname: `set-${i}` })),
    },
  ],
  nodeStatuses: ["cp1", "cp2"].map((name, i) => ({
    name,
    role: "",
    address: `172.30.0.${11 + i}`,
    state: "running",
    runtime: "",
  })),
  components: [
    component("etcd", "cp1"),
    component("kube-scheduler", "cp1"),
    component("etcd", "cp2"),
  ],
  kill: never,
  injectOnce: never,
  now: () => 0,
};

/** Selects pods by their names, which are separated by spaces. */
const named = (names: string) => ({
  mode: "all" as const,
  selector: { pods: { default: names.split(" "), "kube-system": names.split(" ") } },
});

/** Returns the flows of a fault in the form "where: from > to". */
function flows(
  from: string,
  to: string | undefined,
  direction: "to" | "from" | "both",
  externalTargets?: string[],
  action: "partition" | "delay" = "partition",
): string[] {
  const spec = {
    ...named(from),
    action,
    direction,
    ...(to ? { target: named(to) } : {}),
    ...(externalTargets ? { externalTargets } : {}),
  };
  return networkChaos.injections(spec, CONTEXT).flatMap((injection) => {
    assert.ok(injection.kind === "sustained" && injection.fault.kind?.$case === "network");
    const { flows, podFlows } = injection.fault.kind.value;
    return [
      ...flows.map((flow) => `${flow.from}:${flow.fromPorts} > ${flow.to}:${flow.toPorts}`),
      ...podFlows.map(({ pod, incoming, addresses, ports }) => {
        const other = `${addresses.join("+") || "all"}:${ports}`;
        return `${pod!.uid}: ${incoming ? `${other} > pod` : `pod > ${other}`}`;
      }),
    ];
  });
}

const delayed = (from: string, to: string, direction: "to" | "from" | "both") =>
  flows(from, to, direction, undefined, "delay").sort();

test("packets between two pods are delayed at the first one, even through a Service that only the other backs", () => {
  assert.deepEqual(delayed("web", "db", "to"), [
    "uid-web: pod > 10.244.4.2:",
    "uid-web: pod > 10.96.0.5:",
  ]);
  assert.deepEqual(delayed("web", "db", "from"), [
    "uid-web: 10.244.4.2: > pod",
    "uid-web: 10.96.0.5: > pod",
  ]);
  // The database sees its client's address, also through the Service. A second rule at the client
  // would delay its responses twice.
  assert.deepEqual(delayed("db", "web", "to"), ["uid-db: pod > 10.244.3.2:"]);
});

test("pods that are both source and target are delayed once each way", () => {
  assert.deepEqual(delayed("web db", "web db", "both"), [
    "uid-db: pod > 10.244.3.2:",
    "uid-db: pod > 10.96.0.5:",
    "uid-web: pod > 10.244.4.2:",
    "uid-web: pod > 10.96.0.5:",
  ]);
  assert.deepEqual(delayed("etcd-cp1 etcd-cp2", "etcd-cp1 etcd-cp2", "both"), [
    "cp1:2379,2380 > cp2:2379,2380",
    "cp2:2379,2380 > cp1:2379,2380",
  ]);
});

test("a partition also has rules at a target behind a Service, which may have other endpoints", () => {
  assert.deepEqual(flows("web", "db", "to"), [
    "uid-web: pod > 10.244.4.2:",
    "uid-web: pod > 10.96.0.5:",
    "uid-db: 10.244.3.2: > pod",
  ]);
  assert.deepEqual(flows("web", "db", "from"), [
    "uid-web: 10.244.4.2: > pod",
    "uid-web: 10.96.0.5: > pod",
    "uid-db: pod > 10.244.3.2:",
  ]);
  assert.deepEqual(flows("db", "web", "to"), [
    "uid-db: pod > 10.244.3.2:",
    "uid-web: 10.96.0.5: > pod",
  ]);
});

test("externalTargets can name Services and the pods of headless ones", () => {
  const to = (name: string) => flows("web", undefined, "to", [name]).join();
  for (const name of ["db", "db.default", "db.default.svc", "db.default.svc.cluster.local."]) {
    assert.equal(to(name), "uid-web: pod > 10.96.0.5:");
  }
  assert.equal(to("shared.shop.svc.cluster.local:80"), "uid-web: pod > 10.96.0.6:80");
  assert.equal(to("set.shop"), "uid-web: pod > 10.244.7.0+10.244.7.1:");
  assert.equal(to("set-1.set.shop.svc.cluster.local"), "uid-web: pod > 10.244.7.1:");
  assert.equal(to("db.example.com"), "uid-web: pod > db.example.com:");
});

test("packets between a component and a pod are matched at the pod, whichever was selected first", () => {
  assert.deepEqual(flows("web", "etcd-cp1", "to"), ["uid-web: pod > 172.30.0.11:2379,2380"]);
  assert.deepEqual(flows("etcd-cp1", "web", "to"), ["uid-web: 172.30.0.11:2379,2380 > pod"]);
});

test("packets between components are matched between their nodes", () => {
  assert.deepEqual(flows("etcd-cp1", "etcd-cp2", "both"), [
    "cp1:2379,2380 > cp2:2379,2380",
    "cp2:2379,2380 > cp1:2379,2380",
  ]);
  assert.throws(() => flows("etcd-cp1", "kube-scheduler-cp1", "both"), NoTargetError);
});

test("without a target all traffic is affected, and external targets may have a port", () => {
  assert.deepEqual(flows("web", undefined, "both"), ["uid-web: pod > all:", "uid-web: all: > pod"]);
  assert.deepEqual(flows("web", undefined, "to", ["1.1.1.1", "example.com:443"]), [
    "uid-web: pod > 1.1.1.1:",
    "uid-web: pod > example.com:443",
  ]);
});

test("hostNetwork pods are rejected, and so are external targets for components", () => {
  assert.throws(() => flows("etcd-cp1", undefined, "to", ["1.1.1.1"]), /externalTargets only work/);
  assert.throws(() => flows("agent", undefined, "to"), /uses the host network/);
});
