import assert from "node:assert/strict";
import { test } from "node:test";
import { createCsr } from "@flotilla/pki";
import type { Authorizer } from "../../../authz/authorizer.ts";
import { admit, MemoryStore, type What } from "../../testing/fixture.ts";
import { nodeRestriction } from "./node-restriction.ts";

/**
 * The pod gets tokens for the API, for `db`, and for `store`, which the CSI driver of its PVC
 * requests.
 */
const VOLUMES = [
  {
    name: "api",
    projected: {
      sources: [
        { serviceAccountToken: { path: "t" } },
        { serviceAccountToken: { path: "u", audience: "db" } },
      ],
    },
  },
  { name: "data", persistentVolumeClaim: { claimName: "data" } },
];
const store = new MemoryStore()
  .seed("csidrivers", { metadata: { name: "d" }, spec: { tokenRequests: [{ audience: "store" }] } })
  .seed("persistentvolumeclaims", {
    metadata: { name: "data", namespace: "ns" },
    spec: { volumeName: "pv" },
  })
  .seed("persistentvolumes", { metadata: { name: "pv" }, spec: { csi: { driver: "d" } } })
  .seed("nodes", { metadata: { name: "w1", uid: "node-1" } })
  .seed(
    "pods",
    {
      metadata: { name: "mine", namespace: "ns", uid: "u1" },
      spec: { nodeName: "w1", volumes: VOLUMES },
    },
    { metadata: { name: "theirs", namespace: "ns", uid: "u2" }, spec: { nodeName: "w2" } },
  );
/** Nodes may request tokens for the audience `vault`, even if no pod uses it. */
const authorizer: Pick<Authorizer, "authorize"> = {
  authorize: ({ verb, resource }) =>
    verb === "request-serviceaccounts-token-audience" && resource === "vault"
      ? { allowed: true, reason: "" }
      : { allowed: false, denied: false, reason: "" },
};
const plugin = nodeRestriction({ store, authorizer });
const user = { name: "system:node:w1", groups: ["system:nodes", "system:authenticated"] };

function check(
  name: string,
  what: What,
  object: object | undefined,
  old: object | undefined,
  expected: string | RegExp,
): void {
  test(name, async () => {
    const response = await admit(plugin, { user, ...what }, object, old);
    if (typeof expected === "string") {
      assert.equal(response, expected);
    } else {
      assert.match(response, expected);
    }
  });
}

const owned = (uid: string) => ({
  ownerReferences: [{ apiVersion: "v1", kind: "Node", name: "w1", uid, controller: true }],
});
const pod = (nodeName: string, more: object = {}, spec: object = {}) => ({
  metadata: {
    name: "x",
    namespace: "ns",
    annotations: { "kubernetes.io/config.mirror": "h" },
    ...owned("node-1"),
    ...more,
  },
  spec: { nodeName, containers: [{ name: "c" }], ...spec },
});
const PODS: What = { resource: "pods" };

check("its own mirror pod", PODS, pod("w1"), undefined, "");
check(
  "a mirror pod without an owner",
  PODS,
  pod("w1", { ownerReferences: [] }),
  undefined,
  /with an owner reference set to itself/,
);
check(
  "a mirror pod whose owner has another UID",
  PODS,
  pod("w1", owned("node-9")),
  undefined,
  /UID mismatch: expected node-9 got node-1/,
);
check(
  "a pod for another node",
  PODS,
  pod("w2"),
  undefined,
  /can only create pods with spec.nodeName set to itself/,
);
check(
  "a non-mirror pod",
  PODS,
  pod("w1", { annotations: {} }),
  undefined,
  /can only create mirror pods/,
);
check(
  "a mirror pod with a secret",
  PODS,
  pod("w1", {}, { volumes: [{ name: "v", secret: {} }] }),
  undefined,
  /that reference secrets/,
);
check(
  "a mirror pod with a service account",
  PODS,
  pod("w1", {}, { serviceAccountName: "a" }),
  undefined,
  /that reference serviceaccounts/,
);
check(
  "status of its pod",
  { ...PODS, operation: "UPDATE", subresource: "status" },
  pod("w1"),
  pod("w1"),
  "",
);
const STATUS: What = { ...PODS, operation: "UPDATE", subresource: "status" };
const createPodWithStatus = (status: object) => ({ ...pod("w1"), status });
const claimed = { resourceClaimStatuses: [{ name: "gpu", resourceClaimName: "theirs" }] };
check(
  "a resource claim in the status of its pod",
  STATUS,
  createPodWithStatus(claimed),
  createPodWithStatus({}),
  /cannot update resource claim statues/,
);
check(
  "status of its pod with a claim",
  STATUS,
  createPodWithStatus({ ...claimed, phase: "Running" }),
  createPodWithStatus(claimed),
  "",
);
const extended = {
  extendedResourceClaimStatus: { resourceClaimName: "theirs", requestMappings: [] },
};
check(
  "an extended claim in the status of its pod",
  STATUS,
  createPodWithStatus(extended),
  createPodWithStatus({}),
  /cannot update extended resource claim status/,
);
check(
  "execs into a pod",
  { ...PODS, operation: "CONNECT", subresource: "exec" },
  { metadata: {} },
  undefined,
  /unexpected pod subresource "exec"/,
);
check(
  "status of another's",
  { ...PODS, operation: "UPDATE", subresource: "status" },
  pod("w2"),
  pod("w2"),
  /spec.nodeName set to itself/,
);
check(
  "the spec of its pod",
  { ...PODS, operation: "UPDATE" },
  pod("w1"),
  pod("w1"),
  /can only create and delete mirror pods/,
);
check("deletes its own", { ...PODS, operation: "DELETE" }, undefined, pod("w1"), "");
check(
  "deletes another's",
  { ...PODS, operation: "DELETE" },
  undefined,
  pod("w2"),
  /can only delete pods/,
);
check(
  "evicts another's",
  { ...PODS, subresource: "eviction", name: "theirs" },
  { metadata: {} },
  undefined,
  /can only evict pods/,
);
check(
  "evicts its own",
  { ...PODS, subresource: "eviction", name: "mine" },
  { metadata: {} },
  undefined,
  "",
);

const CLAIM: What = {
  resource: "persistentvolumeclaims",
  operation: "UPDATE",
  subresource: "status",
};
const claim = (storage: string, phase = "Bound", version = "1") => ({
  metadata: { name: "x", namespace: "ns", resourceVersion: version },
  status: { phase, capacity: { storage } },
});
check("the size of a claim", CLAIM, claim("2Gi", "Bound", "2"), claim("1Gi"), "");
check(
  "the phase of a claim",
  CLAIM,
  claim("1Gi", "Lost"),
  claim("1Gi"),
  /fields other than status.quantity and status.conditions/,
);
check(
  "a claim itself",
  { ...CLAIM, subresource: "" },
  claim("1Gi"),
  claim("1Gi"),
  /may only update PVC status/,
);

const node = (labels: Record<string, string>, taints?: object[]) => ({
  metadata: { name: "w1", labels },
  spec: { ...(taints && { taints }) },
});
const NODES: What = { resource: "nodes", name: "w1" };
check(
  "registers",
  NODES,
  node({ "kubernetes.io/os": "linux", "node-role.kubernetes.io/worker": "", mine: "1" }, [
    { key: "a", effect: "NoSchedule" },
  ]),
  undefined,
  "",
);
check(
  "registers with forbidden labels",
  NODES,
  node({ "node-restriction.kubernetes.io/zone": "a", "x.k8s.io/y": "1" }),
  undefined,
  'nodes "w1" is forbidden: node "w1" is not allowed to set the following labels: node-restriction.kubernetes.io/zone, x.k8s.io/y',
);
check(
  "writes another node",
  { ...NODES, name: "w2" },
  node({}),
  undefined,
  'nodes "w2" is forbidden: node "w1" is not allowed to modify node "w2"',
);
check(
  "changes its role",
  { ...NODES, operation: "UPDATE" },
  node({ "node-role.kubernetes.io/control-plane": "" }),
  node({}),
  /not allowed to modify labels: node-role.kubernetes.io\/control-plane/,
);
check(
  "changes its owners",
  { ...NODES, operation: "UPDATE" },
  {
    ...node({}),
    metadata: {
      ...node({}).metadata,
      ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "gone", uid: "1" }],
    },
  },
  node({}),
  /not allowed to modify ownerReferences/,
);
check(
  "changes its taints",
  { ...NODES, operation: "UPDATE" },
  node({}),
  node({}, [{ key: "a" }]),
  /not allowed to modify taints/,
);
check(
  "deletes itself",
  { ...NODES, operation: "DELETE" },
  undefined,
  node({}),
  /not allowed to delete nodes/,
);

const token = (name: string, uid: string) => ({
  metadata: {},
  spec: { boundObjectRef: { kind: "Pod", apiVersion: "v1", name, uid } },
});
const TOKEN: What = { resource: "serviceaccounts", subresource: "token" };
check("a token for its pod", TOKEN, token("mine", "u1"), undefined, "");
const forAudience = (...audiences: string[]) => ({
  ...token("mine", "u1"),
  spec: { ...token("mine", "u1").spec, audiences },
});
for (const audience of ["", "db", "store", "vault"]) {
  check(`a token for ${audience || "the API"}`, TOKEN, forAudience(audience), undefined, "");
}
check(
  "a token for something else",
  TOKEN,
  forAudience("bank"),
  undefined,
  /audience "bank" not found in pod spec volume/,
);
check(
  "a token for two audiences",
  TOKEN,
  forAudience("", "db"),
  undefined,
  /node may only request 0 or 1 audiences/,
);
check(
  "a token for another node's pod",
  TOKEN,
  token("theirs", "u2"),
  undefined,
  /bound to a pod scheduled on a different node/,
);
check(
  "a token for an earlier pod of the same name",
  TOKEN,
  token("mine", "u0"),
  undefined,
  /does not match the UID in record/,
);
check(
  "a token that isn't bound to a pod",
  TOKEN,
  { metadata: {}, spec: {} },
  undefined,
  /node requested token not bound to a pod/,
);

const SLICES: What = { group: "resource.k8s.io", resource: "resourceslices" };
const slice = (nodeName: string) => ({ metadata: {}, spec: { nodeName } });
check("its ResourceSlice", SLICES, slice("w1"), undefined, "");
check(
  "another node's ResourceSlice",
  SLICES,
  slice("w2"),
  undefined,
  /can only create ResourceSlice with the same NodeName/,
);
check(
  "deletes another node's ResourceSlice",
  { ...SLICES, operation: "DELETE" },
  undefined,
  slice("w2"),
  /can only delete ResourceSlice/,
);

const CERTIFICATES: What = { group: "certificates.k8s.io", resource: "certificatesigningrequests" };
const request = (node: string, signer = "kube-apiserver-client-kubelet") => {
  const { csr } = createCsr({ commonName: `system:node:${node}`, organizations: ["system:nodes"] });
  return {
    metadata: {},
    spec: { signerName: `kubernetes.io/${signer}`, request: Buffer.from(csr).toString("base64") },
  };
};
check("its CSR", CERTIFICATES, request("w1"), undefined, "");
check(
  "another node's CSR",
  CERTIFICATES,
  request("w2"),
  undefined,
  /can only create a node CSR with CN=system:node:w1/,
);
check(
  "another node's serving CSR",
  CERTIFICATES,
  request("w2", "kubelet-serving"),
  undefined,
  /can only create a node CSR/,
);
check(
  "an unparsable CSR",
  CERTIFICATES,
  { metadata: {}, spec: { ...request("w1").spec, request: "x" } },
  undefined,
  /unable to parse csr/,
);
check("a CSR for another signer", CERTIFICATES, request("w2", "x"), undefined, "");

const LEASES: What = {
  group: "coordination.k8s.io",
  resource: "leases",
  namespace: "kube-node-lease",
};
check("its lease", { ...LEASES, name: "w1" }, { metadata: {} }, undefined, "");
check(
  "another's lease",
  { ...LEASES, name: "w2" },
  { metadata: {} },
  undefined,
  /same name as the requesting node/,
);
check(
  "users that aren't kubelets are not restricted",
  { resource: "nodes", name: "w2", user: { name: "jane", groups: [] } },
  node({}),
  undefined,
  "",
);

const OWN_NODE: What = { resource: "nodes", name: "w1" };
const configured = {
  metadata: { name: "w1" },
  spec: { configSource: { configMap: { name: "c", namespace: "ns" } } },
};
check("a new node with a configSource", OWN_NODE, configured, undefined, /non-nil configSource/);
check(
  "a new configSource",
  { ...OWN_NODE, operation: "UPDATE" },
  configured,
  { metadata: { name: "w1" } },
  /non-nil configSource/,
);
check(
  "an unchanged configSource",
  { ...OWN_NODE, operation: "UPDATE" },
  configured,
  configured,
  "",
);
