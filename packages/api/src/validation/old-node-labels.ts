/** Warnings for selectors that use deprecated node labels. */

/** Labels that nodes had before Kubernetes 1.17. */
const NODE_LABELS = new Map([
  ["beta.kubernetes.io/arch", 'deprecated since v1.14; use "kubernetes.io/arch" instead'],
  ["beta.kubernetes.io/os", 'deprecated since v1.14; use "kubernetes.io/os" instead'],
  [
    "failure-domain.beta.kubernetes.io/region",
    'deprecated since v1.17; use "topology.kubernetes.io/region" instead',
  ],
  [
    "failure-domain.beta.kubernetes.io/zone",
    'deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
  ],
  [
    "beta.kubernetes.io/instance-type",
    'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead',
  ],
  ["app.kubernetes.io/created-by", "deprecated since v1.9"],
  [
    "scheduler.alpha.kubernetes.io/preferAvoidPods",
    "deprecated since v1.22; use Taints and Tolerations instead",
  ],
  ["node-role.kubernetes.io/master", 'use "node-role.kubernetes.io/control-plane" instead'],
]);

export const oldLabelWarnings = (field: string, key: string): string[] =>
  NODE_LABELS.has(key) ? [`${field}: ${NODE_LABELS.get(key)}`] : [];

/** Works like `oldLabelWarnings`, but the warning repeats the label. */
export const namedOldLabelWarnings = (field: string, key: string): string[] =>
  NODE_LABELS.has(key) ? [`${field}: ${key} is ${NODE_LABELS.get(key)}`] : [];
