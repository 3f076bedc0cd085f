import { READ, rule, WRITE } from "../authz/policy-rule.ts";
import type { BootstrapRole } from "./role.ts";

/**
 * Returns the label that aggregates a role's rules into a user-facing role: view, edit or admin.
 * Each includes the previous one. Extensions can add rules by the same labels.
 */
const label = (role: string) => ({ [`rbac.authorization.k8s.io/aggregate-to-${role}`]: "true" });

const CORE_EDIT = [
  "configmaps",
  "persistentvolumeclaims",
  "replicationcontrollers",
  "replicationcontrollers/scale",
  "services",
];
const CORE_VIEW = [
  ...[
    "configmaps",
    "endpoints",
    "persistentvolumeclaims",
    "persistentvolumeclaims/status",
    "pods",
    "replicationcontrollers",
    "replicationcontrollers/scale",
  ],
  ...["serviceaccounts", "services", "services/status"],
];
const APPS_EDIT = [
  ...[
    "daemonsets",
    "deployments",
    "deployments/rollback",
    "deployments/scale",
    "replicasets",
    "replicasets/scale",
    "statefulsets",
    "statefulsets/scale",
  ],
];
const APPS_VIEW = [
  ...[
    "controllerrevisions",
    "daemonsets",
    "daemonsets/status",
    "deployments",
    "deployments/scale",
    "deployments/status",
  ],
  ...[
    "replicasets",
    "replicasets/scale",
    "replicasets/status",
    "statefulsets",
    "statefulsets/scale",
    "statefulsets/status",
  ],
];

/** The group of these kinds before Kubernetes 1.16. An extension server may still serve it. */
const OLD_EDIT = [
  ...[
    "daemonsets",
    "deployments",
    "deployments/rollback",
    "deployments/scale",
    "ingresses",
    "networkpolicies",
  ],
  ...["replicasets", "replicasets/scale", "replicationcontrollers/scale"],
];
const OLD_VIEW = [
  ...["daemonsets", "daemonsets/status", "deployments", "deployments/scale", "deployments/status"],
  ...["ingresses", "ingresses/status", "networkpolicies"],
  ...["replicasets", "replicasets/scale", "replicasets/status", "replicationcontrollers/scale"],
];
const EVENT_GROUPS = ["", "events.k8s.io"];

export const USER_ROLES: BootstrapRole[] = [
  { name: "admin", rules: [], aggregate: [label("admin")] },
  { name: "edit", labels: label("admin"), rules: [], aggregate: [label("edit")] },
  { name: "view", labels: label("edit"), rules: [], aggregate: [label("view")] },
  {
    name: "system:aggregate-to-admin",
    labels: label("admin"),
    rules: [
      rule(["create"], "authorization.k8s.io", ["localsubjectaccessreviews"]),
      rule([...READ, ...WRITE], "rbac.authorization.k8s.io", ["roles", "rolebindings"]),
    ],
  },
  {
    name: "system:aggregate-to-edit",
    labels: label("edit"),
    rules: [
      rule(READ, "", [
        "pods/attach",
        "pods/proxy",
        "secrets",
        "services/proxy",
        "pods/exec",
        "pods/portforward",
      ]),
      rule(["impersonate"], "", ["serviceaccounts"]),
      rule(WRITE, "", ["pods", "pods/attach", "pods/exec", "pods/portforward", "pods/proxy"]),
      rule(["create"], "", ["pods/eviction"]),
      // Endpoints are omitted on purpose: write access to them exposes pods of other namespaces
      // through an Ingress (CVE-2021-25740).
      rule(WRITE, "", [...CORE_EDIT, "secrets", "serviceaccounts", "services/proxy"]),
      rule(WRITE, EVENT_GROUPS, ["events"]),
      rule(["create"], "", ["serviceaccounts/token"]),
      rule(WRITE, "apps", APPS_EDIT),
      rule(WRITE, "autoscaling", ["horizontalpodautoscalers"]),
      rule(WRITE, "batch", ["cronjobs", "jobs"]),
      rule(WRITE, "extensions", OLD_EDIT),
      rule(WRITE, "policy", ["poddisruptionbudgets"]),
      rule(WRITE, "networking.k8s.io", ["networkpolicies", "ingresses"]),
      rule([...READ, ...WRITE], "coordination.k8s.io", ["leases"]),
      rule(WRITE, "resource.k8s.io", ["resourceclaims", "resourceclaimtemplates"]),
    ],
  },
  {
    name: "system:aggregate-to-view",
    labels: label("view"),
    rules: [
      rule(READ, "", CORE_VIEW),
      rule(READ, "", [
        "bindings",
        "limitranges",
        "namespaces/status",
        "pods/log",
        "pods/status",
        "replicationcontrollers/status",
        "resourcequotas",
        "resourcequotas/status",
      ]),
      rule(READ, "", ["namespaces"]),
      rule(READ, EVENT_GROUPS, ["events"]),
      rule(READ, "discovery.k8s.io", ["endpointslices"]),
      rule(READ, "apps", APPS_VIEW),
      rule(READ, "autoscaling", ["horizontalpodautoscalers", "horizontalpodautoscalers/status"]),
      rule(READ, "batch", ["cronjobs", "cronjobs/status", "jobs", "jobs/status"]),
      rule(READ, "extensions", OLD_VIEW),
      rule(READ, "policy", ["poddisruptionbudgets", "poddisruptionbudgets/status"]),
      rule(READ, "networking.k8s.io", ["ingresses", "ingresses/status", "networkpolicies"]),
      rule(READ, "resource.k8s.io", [
        "resourceclaims",
        "resourceclaims/status",
        "resourceclaimtemplates",
      ]),
    ],
  },
];
