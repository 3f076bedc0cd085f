import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultNodes } from "@flotilla/cluster-spec";
import { parseClusterFile } from "@flotilla/cluster-spec/cluster-file.ts";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { clonedKeys } from "./cloned-keys.ts";
import { clusterHostAccess } from "./host-access.ts";
import { imageNames } from "./images.ts";
import { decodeObject, getKeyPath, requireReadable } from "./objects.ts";
import { readyPods, restoredKeys } from "./restored-keys.ts";
import { externalVolumes, volumeImages } from "./volumes.ts";

function key(
  path: string,
  object: object | string = {},
  createRevision = 1,
  modRevision = createRevision,
): KeyLine {
  const withName = (fields: { metadata?: object }) => ({
    ...fields,
    metadata: { name: path.split("/").at(-1), ...fields.metadata },
  });
  const value = Buffer.from(typeof object === "string" ? object : JSON.stringify(withName(object)));
  return {
    key: Buffer.from(`/registry/${path}`),
    value,
    createRevision,
    modRevision,
    version: 1,
    lease: "0",
    ttlSeconds: 0,
  };
}
const pod = (spec: object, container: object = {}) => ({
  spec: { containers: [{ image: "app:1", ...container }], ...spec },
});
const volume = (path: string, more: object = {}) => ({
  metadata: { annotations: { "flotilla.dev/fs-type": "ext4" } },
  spec: { hostPath: { path }, capacity: { storage: "1Mi" }, claimRef: {}, ...more },
});

test("restored keys get new revisions in their old order, which don't grow with the old ones", () => {
  const keys = restoredKeys([key("a", {}, 5, 9e12), key("b", {}, 7), key("c", {}, 7, 8)], 1000, 0);
  assert.deepEqual(
    keys.map(({ createRevision, modRevision }) => `${createRevision}-${modRevision}`),
    ["1001-1004", "1002-1002", "1002-1003"],
  );
});

test("after a restore no pod is Ready, and only the control plane's leases are released", () => {
  const ready = (uid: string, nodeName: string) => ({
    metadata: { uid },
    spec: { nodeName },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  });
  const leases = [
    "leases/kube-system/kube-scheduler",
    "masterleases/172.30.0.11",
    "leases/default/kube-scheduler",
  ];
  const saved = [
    key("pods/default/a", ready("a", "cp1")),
    key("pods/default/b", ready("b", "down")),
    key("pods/default/c", ready("c", "deleted")),
    key("minions/cp1"),
    key("minions/down"),
    ...leases.map((path) => key(path)),
  ];
  const restored = restoredKeys(saved, 0, 0);
  assert.deepEqual([readyPods(saved, ["down"]), readyPods(restored, [])], [["a"], []]);
  assert.deepEqual(restored.map(getKeyPath).slice(5), ["leases/default/kube-scheduler"]);
});

test("edits keep large integers and encrypted values", () => {
  const texts = ['{"metadata":{},"spec":{"big":9007199254740993}}', "k8s:enc:aesgcm:v1:k:\u0001"];
  const saved = [key("example.com.widgets/a", texts[0]), key("secrets/default/a", texts[1])];
  const cloned = clonedKeys(saved, { ca: "", hasDisks: true });
  assert.deepEqual(
    cloned.map(({ value }) => value.toString()),
    texts,
  );
  requireReadable(saved);
  assert.throws(() => requireReadable([key("pods/default/a", texts[1])]), /need to read pods/);
  assert.throws(() => requireReadable([key("persistentvolumes/a", "k8s\0\n")]), /as protobuf/);
});

test("volumes are found on their nodes, and those elsewhere are external", () => {
  const nodes = defaultNodes(1, 1).map((node) => ({
    ...node,
    mounts: { "/var/lib/shared": "/home/me" },
  }));
  const paths = {
    own: "/var/lib/volumes/a",
    other: "/mnt/data",
    mounted: "/var/lib/shared/a",
    volatile: "/var/lib/../../run/a",
  };
  const keys = Object.entries(paths).map(([name, path]) =>
    key(`persistentvolumes/${name}`, volume(path)),
  );
  keys.push(
    key("persistentvolumes/nfs", { spec: { nfs: {}, claimRef: {} } }),
    key("persistentvolumes/unbound", { spec: { nfs: {} } }),
  );

  assert.deepEqual(externalVolumes(keys, nodes), ["mounted", "volatile", "nfs"]);
  assert.deepEqual(
    nodes.map((node) =>
      volumeImages(keys, {}, node).map(({ directory, sizeBytes }) => `${directory} ${sizeBytes}`),
    ),
    nodes.map(() => ["var/lib/volumes/a 1048576", "mnt/data 1048576"]),
  );
  assert.deepEqual(
    nodes.flatMap((node) => volumeImages(keys, { deniesHostAccess: true }, node)),
    [],
  );
});

test("images are found in pods and in templates of any kind", () => {
  const cronJob = {
    spec: { jobTemplate: { spec: { template: pod({ initContainers: [{ image: "init:1" }] }) } } },
  };
  const odd = { spec: { containers: [null, "text", { image: 1 }], volumes: "none" } };
  const keys = [
    key("cronjobs/a/b", cronJob),
    key("pods/a/b", pod({ volumes: [{ image: { reference: "data:1" } }] })),
    key("odd/a", odd),
  ];
  assert.deepEqual(imageNames(keys), ["app:1", "init:1", "data:1"]);
});

test("a clone has its own volumes and CA, and installs the addons that the original had", () => {
  const owned = (uid: string, owner: string) => ({
    metadata: { uid, ownerReferences: [{ uid: owner }] },
  });
  const exported = [
    key("deployments/kube-system/coredns", { metadata: { uid: "dns" } }),
    key("pods/kube-system/coredns-1-a", owned("pod", "set")),
    key("replicasets/kube-system/coredns-1", owned("set", "dns")),
    key("pods/kube-system/etcd-cp1", {
      metadata: { annotations: { "kubernetes.io/config.mirror": "x" } },
    }),
    key("configmaps/kube-system/flotilla-addons", {
      data: { "Deployment.coredns": "{}", "Deployment.ingress": "{}" },
    }),
    key("configmaps/default/kube-root-ca.crt", { data: { "ca.crt": "old" } }),
    key("persistentvolumes/a", volume("/var/lib/volumes/a")),
    key("secrets/default/token", {
      type: "kubernetes.io/service-account-token",
      data: { token: "old" },
    }),
  ];

  const cloned = clonedKeys(exported, { ca: "new", hasDisks: false });
  const [record, ca, claimed, token] = cloned.map((line) =>
    decodeObject<{
      data?: object;
      metadata: { annotations?: object };
      spec?: { hostPath: object };
    }>(line),
  );

  assert.equal(cloned.length, 4);
  assert.deepEqual(
    [record?.data, ca?.data, token?.data],
    [{ "Deployment.ingress": "{}" }, { "ca.crt": "new" }, undefined],
  );
  assert.deepEqual(
    [claimed?.spec?.hostPath, claimed?.metadata.annotations],
    [{ path: "/var/lib/volumes/a" }, {}],
  );
});

test("a cluster's mounts and flags are reported", () => {
  const nodes = [
    {
      role: "control-plane",
      extraMounts: [{ hostPath: "/", containerPath: "/host" }],
      kubeletFlags: { config: "/x" },
    },
  ];
  const document = {
    kind: "Cluster",
    apiVersion: "flotilla.dev/v1alpha1",
    featureGates: { A: true },
    flags: { apiServer: { "audit-log-path": "/x" } },
    nodes,
  };
  assert.deepEqual(clusterHostAccess(parseClusterFile(JSON.stringify(document), "/").document), [
    "kube-apiserver: the flag --audit-log-path",
    "a writable mount of / at /host on cp1",
    "the kubelet of cp1: the flag --config",
  ]);
});
