const API_GROUP = "rbac.authorization.k8s.io";
const SYSTEM = "kube-system";
const LOOK = ["list", "watch"];
const EVENTS = { apiGroups: ["", "events.k8s.io"], resources: ["events"], verbs: ["create", "patch", "update"] };

interface Grant {
  name: string;
  /** Restricts the permissions to one namespace. */
  namespace?: string;
  subject: object | object[];
  rules: { apiGroups: string[]; resources: string[]; resourceNames?: string[]; verbs: string[] }[];
}

const user = (name: string) => ({ apiGroup: API_GROUP, kind: "User", name });
const group = (name: string) => ({ apiGroup: API_GROUP, kind: "Group", name });
const account = (name: string) => ({ kind: "ServiceAccount", name, namespace: SYSTEM });

/**
 * What the parts on each node may do beyond upstream's default roles.
 * @param onHosts whether kube-proxy and DNS use service accounts, as in clusters over several hosts, and not certificates of their own
 */
const nodeGrants = (onHosts: boolean): Grant[] => [
  {
    // kube-proxy enforces NetworkPolicies. Upstream's role system:node-proxier doesn't include this.
    name: "flotilla:network-policies",
    subject: onHosts ? account("kube-proxy") : user("system:kube-proxy"),
    rules: [
      { apiGroups: [""], resources: ["pods", "namespaces", "nodes"], verbs: LOOK },
      { apiGroups: ["networking.k8s.io"], resources: ["networkpolicies"], verbs: LOOK },
    ],
  },
  {
    // Unlike upstream's, our kubelets maintain the routes to the pods of other nodes.
    name: "flotilla:node-routes",
    subject: group("system:nodes"),
    rules: [{ apiGroups: [""], resources: ["nodes"], verbs: LOOK }],
  },
  {
    name: "flotilla:kube-dns",
    subject: onHosts ? account("kube-dns") : user("system:kube-dns"),
    rules: [
      { apiGroups: [""], resources: ["endpoints", "services", "pods", "namespaces"], verbs: LOOK },
      { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: LOOK },
      { apiGroups: [""], resources: ["configmaps"], resourceNames: ["coredns"], verbs: ["get", "list", "watch"] },
      EVENTS,
    ],
  },
];

/** Carries packets between the pods of different hosts. */
const POD_NETWORK: Grant = {
  name: "flotilla:pod-network",
  subject: account("pod-network"),
  rules: [{ apiGroups: [""], resources: ["nodes"], verbs: LOOK }],
};

/** The parts of a cluster with a cloud. */
const CLOUD: Grant[] = [
  {
    // The rules of upstream's role for the same user.
    name: "system:cloud-controller-manager",
    subject: user("system:cloud-controller-manager"),
    rules: [
      { apiGroups: [""], resources: ["nodes"], verbs: ["get", "list", "watch", "patch", "update", "delete"] },
      { apiGroups: [""], resources: ["nodes/status", "services/status"], verbs: ["patch", "update"] },
      { apiGroups: [""], resources: ["services"], verbs: ["get", "list", "watch", "patch", "update"] },
      { apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs: ["get", "create", "update"] },
      // Upstream's clouds give these to the controllers of their storage driver.
      { apiGroups: [""], resources: ["persistentvolumes"], verbs: ["get", "list", "watch", "create", "patch", "delete"] },
      { apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: LOOK },
      { apiGroups: ["storage.k8s.io"], resources: ["storageclasses"], verbs: LOOK },
      { apiGroups: ["storage.k8s.io"], resources: ["volumeattachments"], verbs: ["get", "list", "watch", "patch"] },
      { apiGroups: ["storage.k8s.io"], resources: ["volumeattachments/status"], verbs: ["patch"] },
      EVENTS,
    ],
  },
  {
    name: "cluster-autoscaler",
    subject: account("cluster-autoscaler"),
    rules: [
      { apiGroups: [""], resources: ["nodes"], verbs: ["get", "list", "watch", "patch", "update"] },
      { apiGroups: [""], resources: ["pods", "namespaces", "persistentvolumeclaims", "persistentvolumes"], verbs: LOOK },
      {
        apiGroups: ["storage.k8s.io"],
        resources: ["storageclasses", "csinodes", "csidrivers", "csistoragecapacities", "volumeattachments"],
        verbs: LOOK,
      },
      { apiGroups: [""], resources: ["pods/eviction"], verbs: ["create"] },
      { apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs: ["get", "create", "update"] },
      EVENTS,
    ],
  },
];

/** kubeadm's permissions. With the first one, a machine that wants to join can read the cluster's CA certificate. */
const JOINING: Grant[] = [
  {
    name: "kubeadm:bootstrap-signer-clusterinfo",
    namespace: "kube-public",
    subject: user("system:anonymous"),
    rules: [{ apiGroups: [""], resources: ["configmaps"], resourceNames: ["cluster-info"], verbs: ["get"] }],
  },
  {
    name: "kubeadm:nodes-kubeadm-config",
    namespace: SYSTEM,
    subject: [group("system:bootstrappers:kubeadm:default-node-token"), group("system:nodes")],
    rules: [{ apiGroups: [""], resources: ["configmaps"], resourceNames: ["kubeadm-config"], verbs: ["get"] }],
  },
];

const INGRESS: Grant[] = [
  {
    name: "flotilla:ingress",
    subject: account("ingress"),
    rules: [
      { apiGroups: [""], resources: ["services", "secrets", "namespaces"], verbs: LOOK },
      { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: LOOK },
      { apiGroups: ["networking.k8s.io"], resources: ["ingresses", "ingressclasses"], verbs: LOOK },
      { apiGroups: ["networking.k8s.io"], resources: ["ingresses/status"], verbs: ["update"] },
      { apiGroups: ["gateway.networking.k8s.io"], resources: ["*"], verbs: LOOK },
      {
        apiGroups: ["gateway.networking.k8s.io"],
        resources: ["gatewayclasses/status", "gateways/status", "httproutes/status", "grpcroutes/status"],
        verbs: ["update"],
      },
      { apiGroups: ["apiextensions.k8s.io"], resources: ["customresourcedefinitions"], verbs: LOOK },
      // Each Gateway has a service of its own in kube-system.
      { apiGroups: [""], resources: ["services"], verbs: ["create", "update", "delete"] },
      { apiGroups: [""], resources: ["events"], verbs: ["create", "patch"] },
    ],
  },
];

/** Controllers of our controller manager that upstream's doesn't have. */
const CONTROLLERS: Grant[] = [
  {
    name: "flotilla:ingress-activation",
    namespace: SYSTEM,
    subject: account("ingress-activation"),
    rules: [{ apiGroups: ["apps"], resources: ["deployments"], resourceNames: ["ingress"], verbs: ["update"] }, EVENTS],
  },
  {
    name: "flotilla:local-volume-provisioner",
    subject: account("local-volume-provisioner"),
    rules: [
      { apiGroups: [""], resources: ["persistentvolumes"], verbs: ["get", "create", "delete", "update"] },
      { apiGroups: [""], resources: ["nodes"], verbs: ["list"] },
      { apiGroups: [""], resources: ["persistentvolumeclaims/status"], verbs: ["update"] },
      // Helper pods delete the folders of volumes that are no longer used.
      { apiGroups: [""], resources: ["pods"], verbs: ["create", "delete"] },
      EVENTS,
    ],
  },
];

export interface PermissionFacts {
  /** Whether the cluster's machines are hosts of their own. */
  onHosts?: boolean;
  hasCloud?: boolean;
}

const grants = ({ onHosts = false, hasCloud = false }: PermissionFacts): Grant[] => [
  ...nodeGrants(onHosts),
  ...(onHosts ? [POD_NETWORK] : []),
  ...(hasCloud ? CLOUD : []),
  ...INGRESS,
  ...JOINING,
  ...CONTROLLERS,
];

/** Returns what is needed for the pod network alone. */
export const podNetworkPermissions = () => objectsOf(POD_NETWORK);

/** Returns the roles of Flotilla's components, each followed by the binding that grants it. */
export const permissions = (facts: PermissionFacts = {}) => grants(facts).flatMap(objectsOf);

/** In a federation, users can distribute objects of any kind. */
export const federationPermissions = () =>
  objectsOf({
    name: "flotilla:federation",
    subject: user("system:federation"),
    rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }],
  });

function objectsOf({ name, namespace, subject, rules }: Grant) {
  const metadata = { name, ...(namespace ? { namespace } : {}) };
  const kind = namespace ? "Role" : "ClusterRole";
  const apiVersion = `${API_GROUP}/v1`;
  return [
    { apiVersion, kind, metadata, rules },
    { apiVersion, kind: `${kind}Binding`, metadata, roleRef: { apiGroup: API_GROUP, kind, name }, subjects: [subject].flat() },
  ];
}
