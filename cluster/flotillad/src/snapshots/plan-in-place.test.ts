import assert from "node:assert/strict";
import { test } from "node:test";
import { PROVISIONED_BY } from "@flotilla/api";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { planInPlace } from "./plan-in-place.ts";

/** By path. A string is an encrypted value. */
type State = Record<string, object | string | undefined>;

const READY = { conditions: [{ type: "Ready", status: "True" }] };

const pod = (namespace: string, uid: string, spec = {}) => ({
  metadata: { namespace, name: "db", uid, ownerReferences: [{}] },
  spec: { nodeName: "worker1", ...spec },
  status: READY,
});
const volume = (namespace: string, path: string) => ({
  metadata: { name: "data", annotations: { [PROVISIONED_BY]: "flotilla.dev/local-path" } },
  spec: { claimRef: { namespace }, local: { path } },
});
const address = (namespace: string) => ({ metadata: {}, spec: { parentRef: { namespace } } });
const setting = (namespace: string, data: string) => ({ metadata: { namespace }, data });

const SAVED: State = {
  "minions/worker1": { metadata: { uid: "n" }, spec: {}, status: READY },
  "namespaces/shop": { metadata: { name: "shop" } },
  "namespaces/other": { metadata: { name: "other" } },
  "pods/shop/db": pod("shop", "a"),
  "pods/other/db": pod("other", "b", { nodeName: "worker2" }),
  "pods/kube-system/dns": pod("kube-system", "c"),
  "configmaps/kube-system/kube-proxy": setting("kube-system", "userspace"),
  "leases/kube-system/scheduler": setting("kube-system", "first"),
  "persistentvolumes/data": volume("shop", "/var/lib/volumes/data"),
  "ipaddresses/10.96.0.7": address("shop"),
  "secrets/shop/password": "k8s:enc:first",
};

const toKeys = (state: State): KeyLine[] =>
  Object.entries(state).flatMap(([path, value], i) => {
    if (value === undefined) return [];
    return {
      key: Buffer.from(`/registry/${path}`),
      value: Buffer.from(typeof value === "string" ? value : JSON.stringify(value)),
      createRevision: i,
      modRevision: i,
      version: 1,
      lease: path.startsWith("events/") ? "7" : "0",
      ttlSeconds: 0,
    };
  });

function plan(changes: State, namespace = "", { saved = {} as State, keepsProxy = false } = {}) {
  const input = { saved: toKeys({ ...SAVED, ...saved }), live: toKeys({ ...SAVED, ...changes }) };
  const { deletes, puts, ...rest } = planInPlace({ ...input, namespace, keepsProxy, nowMs: 0 });
  const toPath = (key: Buffer) => key.toString().replace("/registry/", "");
  const values = Object.fromEntries(puts.map(({ key, value }) => [toPath(key), value.toString()]));
  return { ...rest, deletes: deletes.map(toPath), puts: Object.keys(values), values };
}

const CHANGES: State = {
  "pods/shop/db": pod("shop", "d", { nodeName: "worker3" }),
  "secrets/shop/password": "k8s:enc:second",
  "configmaps/other/later": setting("other", ""),
  "events/shop/later": setting("shop", ""),
  "leases/kube-system/scheduler": setting("kube-system", "second"),
};

test("a cluster gets back everything but the state of its running components", () => {
  const saved = { "events/shop/expired": setting("shop", "") };
  const { deletes, puts, values, nodes, readyPods } = plan(CHANGES, "", { saved });

  assert.deepEqual(deletes, ["pods/shop/db", "configmaps/other/later", "events/shop/later"]);
  assert.deepEqual(puts, ["pods/shop/db", "pods/other/db", "secrets/shop/password"]);
  assert.match(values["pods/other/db"] ?? "", /"Ready","status":"False"/);
  assert.deepEqual(
    [nodes, readyPods],
    [
      ["worker3", "worker2", "worker1"],
      ["a", "b"],
    ],
  );
});

test("a namespace gets back its objects and volumes, and nothing else is touched", () => {
  const changes = { ...CHANGES, "ipaddresses/10.96.0.7": undefined, "minions/worker1": undefined };
  const { deletes, puts, directories } = plan(changes, "shop");

  assert.deepEqual(deletes, ["pods/shop/db", "events/shop/later"]);
  assert.deepEqual(puts, ["pods/shop/db", "ipaddresses/10.96.0.7", "secrets/shop/password"]);
  assert.deepEqual(directories, [
    "var/lib/kubelet/pods/d",
    "var/lib/kubelet/pods/a",
    "var/lib/volumes/data",
  ]);
});

test("a node is uncordoned, and keeps its status", () => {
  const status = { ...READY, images: [] };
  const cordoned = { metadata: { uid: "n" }, spec: { unschedulable: true }, status };
  const { values } = plan({ "minions/worker1": cordoned });
  assert.deepEqual(JSON.parse(values["minions/worker1"] ?? ""), { ...cordoned, spec: {} });
});

test("kube-proxy's mode may only differ while an experiment holds it", () => {
  const changes = { "configmaps/kube-system/kube-proxy": setting("kube-system", "nftables") };
  assert.throws(() => plan(changes), /configmaps\/kube-system\/kube-proxy has changed/);
  assert.deepEqual(plan(changes, "", { keepsProxy: true }).puts, ["pods/shop/db", "pods/other/db"]);
});

test("what can't be restored in place is named", () => {
  const hostPath = { volumes: [{ hostPath: { path: "/data" } }] };
  const deletion = pod("kube-system", "e", {
    containers: [{ command: ["rm", "/var/lib/volumes/data"] }],
  });
  const cases: [namespace: string, changes: State, reason: RegExp][] = [
    ["", { "minions/worker1": undefined }, /nodes\/worker1 has changed/],
    ["", { "secrets/kube-system/new": "k8s:enc:" }, /secrets\/kube-system\/new has changed/],
    [
      "",
      { "pods/kube-system/dns": { ...pod("kube-system", "c"), status: {} } },
      /dns is not Ready/,
    ],
    ["", { "pods/shop/db": pod("shop", "a", { volumes: [{ csi: {} }] }) }, /has a CSI volume/],
    ["shop", { "ipaddresses/10.96.0.7": address("other") }, /10.96.0.7 now belongs to other/],
    ["shop", { "pods/shop/db": pod("shop", "a", hostPath) }, /other namespaces may share/],
    [
      "shop",
      { "persistentvolumes/data": volume("shop", "/var/lib/volumes/..") },
      /not of the default/,
    ],
    [
      "shop",
      { "persistentvolumes/data": volume("shop", "/var/lib/volumes/*") },
      /not of the default/,
    ],
    [
      "shop",
      { "persistentvolumes/moved": volume("other", "/var/lib/volumes/data/db") },
      /moved also uses/,
    ],
    ["shop", { "pods/kube-system/helper-pod-delete-data": deletion }, /delete-data also uses/],
    [
      "other",
      { "persistentvolumes/data": volume("other", "/var/lib/volumes/data") },
      /now belongs to other/,
    ],
    ["typo", {}, /the snapshot has no such namespace/],
    ["kube-system", {}, /components need it/],
  ];
  for (const [namespace, changes, reason] of cases) {
    assert.throws(() => plan(changes, namespace), reason);
  }
});
