const API_GROUP = "rbac.authorization.k8s.io";
const SYSTEM = "kube-system";
const LIST_WATCH = ["list", "watch"];
const EVENTS = {
  apiGroups: ["", "events.k8s.io"],
  resources: ["events"],
  verbs: ["create", "patch", "update"],
};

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

/** The permissions of per-node components beyond upstream's default roles. */
const NODE_GRANTS: Grant[] = [
  {
    // kube-proxy enforces NetworkPolicies. Upstream's role system:node-proxier doesn't include
    // this.
    name: "flotilla:network-policies",
    subject: account("kube-proxy"),
    rules: [
      { apiGroups: [""], resources: ["pods", "namespaces", "nodes"], verbs: LIST_WATCH },
      { apiGroups: ["networking.k8s.io"], resources: ["networkpolicies"], verbs: LIST_WATCH },
    ],
  },
  {
    // Unlike upstream's, our kubelets maintain the routes to the pods of other nodes.
    name: "flotilla:node-routes",
    subject: group("system:nodes"),
    rules: [{ apiGroups: [""], resources: ["nodes"], verbs: LIST_WATCH }],
  },
  {
    name: "system:coredns",
    subject: account("kube-dns"),
    rules: [
      {
        apiGroups: [""],
        resources: ["endpoints", "services", "pods", "namespaces"],
        verbs: LIST_WATCH,
      },
      { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: LIST_WATCH },
      {
        apiGroups: [""],
        resources: ["configmaps"],
        resourceNames: ["coredns"],
        verbs: ["get", "list", "watch"],
      },
      EVENTS,
    ],
  },
];

/** The permissions of the overlay between the pods of different hosts. */
const POD_NETWORK: Grant = {
  name: "flotilla:pod-network",
  subject: account("pod-network"),
  rules: [{ apiGroups: [""], resources: ["nodes"], verbs: LIST_WATCH }],
};

/** The permissions of the components of a cluster with a cloud provider. */
const CLOUD: Grant[] = [
  {
    // The same rules as upstream's role for this user.
    name: "system:cloud-controller-manager",
    subject: user("system:cloud-controller-manager"),
    rules: [
      {
        apiGroups: [""],
        resources: ["nodes"],
        verbs: ["get", "list", "watch", "patch", "update", "delete"],
      },
      {
        apiGroups: [""],
        resources: ["nodes/status", "services/status"],
        verbs: ["patch", "update"],
      },
      {
        apiGroups: [""],
        resources: ["services"],
        verbs: ["get", "list", "watch", "patch", "update"],
      },
      {
        apiGroups: ["coordination.k8s.io"],
        resources: ["leases"],
        verbs: ["get", "create", "update"],
      },
      // Upstream cloud providers grant these to their CSI controllers.
      {
        apiGroups: [""],
        resources: ["persistentvolumes"],
        verbs: ["get", "list", "watch", "create", "patch", "delete"],
      },
      { apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: LIST_WATCH },
      { apiGroups: ["storage.k8s.io"], resources: ["storageclasses"], verbs: LIST_WATCH },
      {
        apiGroups: ["storage.k8s.io"],
        resources: ["volumeattachments"],
        verbs: ["get", "list", "watch", "patch"],
      },
      { apiGroups: ["storage.k8s.io"], resources: ["volumeattachments/status"], verbs: ["patch"] },
      EVENTS,
    ],
  },
  {
    name: "cluster-autoscaler",
    subject: account("cluster-autoscaler"),
    rules: [
      { apiGroups: [""], resources: ["nodes"], verbs: ["get", "list", "watch", "patch", "update"] },
      {
        apiGroups: [""],
        resources: ["pods", "namespaces", "persistentvolumeclaims", "persistentvolumes"],
        verbs: LIST_WATCH,
      },
      {
        apiGroups: ["storage.k8s.io"],
        resources: [
          "storageclasses",
          "csinodes",
          "csidrivers",
          "csistoragecapacities",
          "volumeattachments",
        ],
        verbs: LIST_WATCH,
      },
      { apiGroups: [""], resources: ["pods/eviction"], verbs: ["create"] },
      {
        apiGroups: ["coordination.k8s.io"],
        resources: ["leases"],
        verbs: ["get", "create", "update"],
      },
      EVENTS,
    ],
  },
];

/** kubeadm's permissions. The first lets a joining node read the cluster's CA certificate. */
const BOOTSTRAP_GRANTS: Grant[] = [
  {
    name: "kubeadm:bootstrap-signer-clusterinfo",
    namespace: "kube-public",
    subject: user("system:anonymous"),
    rules: [
      {
        apiGroups: [""],
        resources: ["configmaps"],
        resourceNames: ["cluster-info"],
        verbs: ["get"],
      },
    ],
  },
  {
    name: "kubeadm:nodes-kubeadm-config",
    namespace: SYSTEM,
    subject: [group("system:bootstrappers:kubeadm:default-node-token"), group("system:nodes")],
    rules: [
      {
        apiGroups: [""],
        resources: ["configmaps"],
        resourceNames: ["kubeadm-config"],
        verbs: ["get"],
      },
    ],
  },
];

const INGRESS: Grant[] = [
  {
    name: "flotilla:ingress",
    subject: account("ingress"),
    rules: [
      { apiGroups: [""], resources: ["services", "secrets", "namespaces"], verbs: LIST_WATCH },
      { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: LIST_WATCH },
      {
        apiGroups: ["networking.k8s.io"],
        resources: ["ingresses", "ingressclasses"],
        verbs: LIST_WATCH,
      },
      { apiGroups: ["networking.k8s.io"], resources: ["ingresses/status"], verbs: ["update"] },
      { apiGroups: ["gateway.networking.k8s.io"], resources: ["*"], verbs: LIST_WATCH },
      {
        apiGroups: ["gateway.networking.k8s.io"],
        resources: [
          "gatewayclasses/status",
          "gateways/status",
          "httproutes/status",
          "grpcroutes/status",
        ],
        verbs: ["update"],
      },
      {
        apiGroups: ["apiextensions.k8s.io"],
        resources: ["customresourcedefinitions"],
        verbs: LIST_WATCH,
      },
      // Each Gateway has its own Service in kube-system.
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
    rules: [
      {
        apiGroups: ["apps"],
        resources: ["deployments"],
        resourceNames: ["ingress"],
        verbs: ["update"],
      },
      EVENTS,
    ],
  },
  {
    name: "flotilla:local-volume-provisioner",
    subject: account("local-volume-provisioner"),
    rules: [
      {
        apiGroups: [""],
        resources: ["persistentvolumes"],
        verbs: ["get", "create", "delete", "update"],
      },
      { apiGroups: [""], resources: ["nodes"], verbs: ["list"] },
      { apiGroups: [""], resources: ["persistentvolumeclaims/status"], verbs: ["update"] },
      // Helper pods delete the directories of released volumes.
      { apiGroups: [""], resources: ["pods"], verbs: ["create", "delete"] },
      EVENTS,
    ],
  },
];

export interface PermissionOptions {
  hasCloud?: boolean;
}

const grants = ({ hasCloud = false }: PermissionOptions): Grant[] => [
  ...NODE_GRANTS,
  ...(hasCloud ? CLOUD : []),
  ...INGRESS,
  ...BOOTSTRAP_GRANTS,
  ...CONTROLLERS,
];

/** Returns only the pod network's RBAC objects. */
export const podNetworkPermissions = () => buildRbacObjects(POD_NETWORK);

/** Returns the roles of Flotilla's components, each followed by the binding that grants it. */
export const permissions = (config: PermissionOptions = {}) =>
  grants(config).flatMap(buildRbacObjects);

/**
 * Returns the RBAC objects for an addon's leader election. The addon's controllers elect their
 * leader with the controller manager's credentials.
 */
export const createLeasePermissions = (lease: string) =>
  buildRbacObjects({
    name: `flotilla:${lease}`,
    namespace: SYSTEM,
    subject: user("system:kube-controller-manager"),
    rules: [
      {
        apiGroups: ["coordination.k8s.io"],
        resources: ["leases"],
        resourceNames: [lease],
        verbs: ["get", "update"],
      },
    ],
  });

/**
 * Returns the RBAC objects of the federation's controllers. In a federation, users can distribute
 * objects of any kind.
 */
export const federationPermissions = () =>
  buildRbacObjects({
    name: "flotilla:federation",
    subject: user("system:federation"),
    rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }],
  });

function buildRbacObjects({ name, namespace, subject, rules }: Grant) {
  const metadata = { name, ...(namespace ? { namespace } : {}) };
  const kind = namespace ? "Role" : "ClusterRole";
  const apiVersion = `${API_GROUP}/v1`;
  return [
    { apiVersion, kind, metadata, rules },
    {
      apiVersion,
      kind: `${kind}Binding`,
      metadata,
      roleRef: { apiGroup: API_GROUP, kind, name },
      subjects: [subject].flat(),
    },
  ];
}
