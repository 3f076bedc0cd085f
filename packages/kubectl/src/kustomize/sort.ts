import type { Resource } from "./resource.ts";

/** Dependencies come first, and admission webhooks, which could reject other objects, come last. */
const FIRST = [
  ...[
    "Namespace",
    "ResourceQuota",
    "StorageClass",
    "CustomResourceDefinition",
    "ServiceAccount",
    "PodSecurityPolicy",
    "Role",
  ],
  ...[
    "ClusterRole",
    "RoleBinding",
    "ClusterRoleBinding",
    "ConfigMap",
    "Secret",
    "Endpoints",
    "Service",
    "LimitRange",
    "PriorityClass",
  ],
  ...[
    "PersistentVolume",
    "PersistentVolumeClaim",
    "Deployment",
    "StatefulSet",
    "CronJob",
    "PodDisruptionBudget",
  ],
];
const LAST = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];

function rank(kind: string): number {
  const first = FIRST.indexOf(kind);
  return first >= 0 ? first - FIRST.length : LAST.indexOf(kind) + 1;
}

/** Returns a resource's sort key. Empty groups and names sort last. */
const getSortKey = ({ group, version, kind, now }: Resource): string =>
  [
    `${group || "~G"}_${version || "~V"}_${kind || "~K"}`,
    now.namespace || "~X",
    now.name || "~N",
  ].join("|");

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

export const byKind = (resources: readonly Resource[]): Resource[] =>
  resources.toSorted(
    (a, b) => rank(a.kind) - rank(b.kind) || compare(getSortKey(a), getSortKey(b)),
  );
