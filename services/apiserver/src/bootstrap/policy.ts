import { NODE_RULES } from "../authz/node-rules.ts";
import { READ, rule, urls, WRITE } from "../authz/policy-rule.ts";
import { CONTROLLER_ROLES } from "./policy-controllers.ts";
import { USER_ROLES } from "./policy-users.ts";
import type { BootstrapBinding, BootstrapRole } from "./role.ts";

const CORE = "";
const AUTHENTICATION = "authentication.k8s.io";
const AUTHORIZATION = "authorization.k8s.io";
const CERTIFICATES = "certificates.k8s.io";
const COORDINATION = "coordination.k8s.io";
const DISCOVERY = "discovery.k8s.io";
const STORAGE = "storage.k8s.io";
const EVENTS = ["", "events.k8s.io"];

const group = (name: string) => [{ kind: "Group" as const, name }];
const user = (name: string) => [{ kind: "User" as const, name }];
const account = (name: string) => [
  { kind: "ServiceAccount" as const, name, namespace: "kube-system" },
];

/**
 * The names of controllers' roles begin with this. The rest is the name of the controller's service
 * account.
 */
const CONTROLLER = "system:controller:";
const controllerAccount = (role: string) => account(role.slice(CONTROLLER.length));

/** Health and version paths, which are readable without authentication. */
const PUBLIC_URLS = ["/healthz", "/livez", "/readyz", "/version", "/version/"];
const DISCOVERY_URLS = [
  "/api",
  "/api/*",
  "/apis",
  "/apis/*",
  "/healthz",
  "/livez",
  "/openapi",
  "/openapi/*",
  "/readyz",
  "/version",
  "/version/",
];

export const ROLES: BootstrapRole[] = [
  {
    name: "cluster-admin",
    rules: [rule(["*"], "*", ["*"]), { verbs: ["*"], nonResourceURLs: ["*"] }],
  },
  { name: "system:discovery", rules: [urls(["get"], DISCOVERY_URLS)] },
  {
    name: "system:monitoring",
    rules: [
      urls(
        ["get"],
        [
          "/metrics",
          "/metrics/slis",
          "/livez",
          "/livez/*",
          "/readyz",
          "/readyz/*",
          "/healthz",
          "/healthz/*",
          "/statusz",
          "/flagz",
        ],
      ),
      rule(["get"], CORE, ["nodes/metrics"]),
    ],
  },
  {
    name: "system:basic-user",
    rules: [
      rule(["create"], AUTHORIZATION, ["selfsubjectaccessreviews", "selfsubjectrulesreviews"]),
      rule(["create"], AUTHENTICATION, ["selfsubjectreviews"]),
    ],
  },
  { name: "system:public-info-viewer", rules: [urls(["get"], PUBLIC_URLS)] },
  {
    name: "system:service-account-issuer-discovery",
    rules: [
      urls(
        ["get"],
        [
          "/.well-known/openid-configuration",
          "/.well-known/openid-configuration/",
          "/openid/v1/jwks",
          "/openid/v1/jwks/",
        ],
      ),
    ],
  },
  ...USER_ROLES,
  {
    name: "system:heapster",
    rules: [
      rule(READ, CORE, ["events", "pods", "nodes", "namespaces"]),
      rule(READ, "extensions", ["deployments"]),
    ],
  },
  { name: "system:node", rules: NODE_RULES },
  {
    name: "system:node-problem-detector",
    rules: [
      rule(["get"], CORE, ["nodes"]),
      rule(["patch"], CORE, ["nodes/status"]),
      rule(["create", "patch", "update"], EVENTS, ["events"]),
    ],
  },
  {
    name: "system:node-proxier",
    rules: [
      rule(["list", "watch"], CORE, ["services", "endpoints"]),
      rule(READ, CORE, ["nodes"]),
      rule(["create", "patch", "update"], EVENTS, ["events"]),
      rule(["list", "watch"], DISCOVERY, ["endpointslices"]),
      rule(["list", "watch"], "networking.k8s.io", ["servicecidrs"]),
    ],
  },
  {
    name: "system:node-bootstrapper",
    rules: [rule([...READ, "create"], CERTIFICATES, ["certificatesigningrequests"])],
  },
  {
    name: "system:kubelet-api-admin",
    rules: [
      rule(READ, CORE, ["nodes"]),
      rule(["proxy"], CORE, ["nodes"]),
      rule(["*"], CORE, ["nodes/proxy", "nodes/metrics", "nodes/stats", "nodes/log"]),
      rule(["*"], CORE, ["nodes/pods", "nodes/healthz", "nodes/configz"]),
    ],
  },
  {
    name: "system:auth-delegator",
    rules: [
      rule(["create"], AUTHENTICATION, ["tokenreviews"]),
      rule(["create"], AUTHORIZATION, ["subjectaccessreviews"]),
    ],
  },
  { name: "system:kube-aggregator", rules: [rule(READ, CORE, ["services", "endpoints"])] },
  { name: "system:kube-dns", rules: [rule(["list", "watch"], CORE, ["endpoints", "services"])] },
  {
    name: "system:persistent-volume-provisioner",
    rules: [
      rule([...READ, "create", "delete"], CORE, ["persistentvolumes"]),
      rule([...READ, "update"], CORE, ["persistentvolumeclaims"]),
      rule(READ, STORAGE, ["storageclasses"]),
      rule(["watch"], CORE, ["events"]),
      rule(["create", "patch", "update"], EVENTS, ["events"]),
    ],
  },
  ...["nodeclient", "selfnodeclient"].map((name) => ({
    name: `system:certificates.k8s.io:certificatesigningrequests:${name}`,
    rules: [rule(["create"], CERTIFICATES, [`certificatesigningrequests/${name}`])],
  })),
  ...[
    "kube-apiserver-client",
    "kube-apiserver-client-kubelet",
    "kubelet-serving",
    "legacy-unknown",
  ].map((signer) => ({
    name: `system:certificates.k8s.io:${signer}-approver`,
    rules: [
      {
        ...rule(["approve"], CERTIFICATES, ["signers"]),
        resourceNames: [`kubernetes.io/${signer}`],
      },
    ],
  })),
  {
    name: "system:kube-scheduler",
    rules: [
      rule(["create", "patch", "update"], EVENTS, ["events"]),
      rule(["create"], COORDINATION, ["leases"]),
      { ...rule([...READ, "update"], COORDINATION, ["leases"]), resourceNames: ["kube-scheduler"] },
      rule([...READ, ...WRITE], COORDINATION, ["leasecandidates"]),
      rule(READ, CORE, [
        "nodes",
        "namespaces",
        "replicationcontrollers",
        "services",
        "persistentvolumes",
        "persistentvolumeclaims",
      ]),
      rule([...READ, "delete"], CORE, ["pods"]),
      rule(["create"], CORE, ["bindings", "pods/binding"]),
      rule(["patch", "update"], CORE, ["pods/status"]),
      rule(["update"], CORE, ["pods/finalizers"]),
      rule(READ, ["apps", "extensions"], ["replicasets"]),
      rule(READ, "apps", ["statefulsets"]),
      rule(READ, "policy", ["poddisruptionbudgets"]),
      rule(READ, STORAGE, ["csinodes", "csidrivers", "csistoragecapacities", "volumeattachments"]),
      rule(READ, "resource.k8s.io", ["deviceclasses", "resourceslices"]),
      rule([...READ, "create", "delete", "patch", "update"], "resource.k8s.io", ["resourceclaims"]),
      rule([...READ, "patch", "update"], "resource.k8s.io", ["resourceclaims/status"]),
      rule(["patch", "update"], "resource.k8s.io", ["resourceclaims/binding"]),
      rule(["create"], AUTHENTICATION, ["tokenreviews"]),
      rule(["create"], AUTHORIZATION, ["subjectaccessreviews"]),
    ],
  },
  {
    name: "system:volume-scheduler",
    rules: [
      rule([...READ, "patch", "update"], CORE, ["persistentvolumes"]),
      rule(READ, STORAGE, ["storageclasses"]),
      rule([...READ, "patch", "update"], CORE, ["persistentvolumeclaims"]),
    ],
  },
  ...CONTROLLER_ROLES,
  {
    name: "extension-apiserver-authentication-reader",
    namespace: "kube-system",
    rules: [
      {
        ...rule(READ, CORE, ["configmaps"]),
        resourceNames: ["extension-apiserver-authentication"],
      },
    ],
  },
  {
    name: "system::leader-locking-kube-controller-manager",
    namespace: "kube-system",
    rules: [
      rule([...READ, "create", "update"], "coordination.k8s.io", ["leases", "leasecandidates"]),
    ],
  },
  {
    name: "system::leader-locking-kube-scheduler",
    namespace: "kube-system",
    rules: [
      rule([...READ, "create", "update"], "coordination.k8s.io", ["leases", "leasecandidates"]),
    ],
  },
  {
    name: "system:controller:bootstrap-signer",
    namespace: "kube-public",
    rules: [
      rule(READ, CORE, ["configmaps"]),
      { ...rule(["update"], CORE, ["configmaps"]), resourceNames: ["cluster-info"] },
      rule(["create", "patch", "update"], EVENTS, ["events"]),
    ],
  },
  {
    name: "system:controller:bootstrap-signer",
    namespace: "kube-system",
    rules: [rule(READ, CORE, ["secrets"])],
  },
  {
    name: "system:controller:cloud-provider",
    namespace: "kube-system",
    rules: [rule([...READ, "create"], CORE, ["configmaps"])],
  },
  {
    name: "system:controller:token-cleaner",
    namespace: "kube-system",
    rules: [
      rule([...READ, "delete"], CORE, ["secrets"]),
      rule(["create", "patch", "update"], EVENTS, ["events"]),
    ],
  },
];

export const BINDINGS: BootstrapBinding[] = [
  { name: "cluster-admin", role: "cluster-admin", subjects: group("system:masters") },
  { name: "system:monitoring", role: "system:monitoring", subjects: group("system:monitoring") },
  { name: "system:discovery", role: "system:discovery", subjects: group("system:authenticated") },
  { name: "system:basic-user", role: "system:basic-user", subjects: group("system:authenticated") },
  {
    name: "system:public-info-viewer",
    role: "system:public-info-viewer",
    subjects: [...group("system:authenticated"), ...group("system:unauthenticated")],
  },
  {
    name: "system:service-account-issuer-discovery",
    role: "system:service-account-issuer-discovery",
    subjects: group("system:serviceaccounts"),
  },
  // This binding has no subjects, since the Node authorizer handles kubelets. Clusters without it
  // can add the system:nodes group here.
  { name: "system:node", role: "system:node", subjects: [] },
  { name: "system:node-proxier", role: "system:node-proxier", subjects: user("system:kube-proxy") },
  {
    name: "system:kube-controller-manager",
    role: "system:kube-controller-manager",
    subjects: user("system:kube-controller-manager"),
  },
  {
    name: "system:kube-scheduler",
    role: "system:kube-scheduler",
    subjects: user("system:kube-scheduler"),
  },
  {
    name: "system:volume-scheduler",
    role: "system:volume-scheduler",
    subjects: user("system:kube-scheduler"),
  },
  { name: "system:kube-dns", role: "system:kube-dns", subjects: account("kube-dns") },
  ...CONTROLLER_ROLES.filter(({ name }) => name.startsWith(CONTROLLER)).map(({ name }) => ({
    name,
    role: name,
    subjects: controllerAccount(name),
  })),
  ...ROLES.filter(({ name, namespace }) => namespace && name.startsWith(CONTROLLER)).map(
    ({ name, namespace }) => ({
      name,
      namespace,
      role: name,
      localRole: true,
      subjects: controllerAccount(name),
    }),
  ),
  {
    name: "system::leader-locking-kube-controller-manager",
    namespace: "kube-system",
    role: "system::leader-locking-kube-controller-manager",
    localRole: true,
    subjects: [
      ...user("system:kube-controller-manager"),
      ...account("kube-controller-manager"),
      ...account("leader-election-controller"),
    ],
  },
  {
    name: "system::leader-locking-kube-scheduler",
    namespace: "kube-system",
    role: "system::leader-locking-kube-scheduler",
    localRole: true,
    subjects: [...user("system:kube-scheduler"), ...account("kube-scheduler")],
  },
  {
    name: "system::extension-apiserver-authentication-reader",
    namespace: "kube-system",
    role: "extension-apiserver-authentication-reader",
    localRole: true,
    subjects: [...user("system:kube-controller-manager"), ...user("system:kube-scheduler")],
  },
];
