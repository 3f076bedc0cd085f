import { type ClusterSpec, getDistribution, type NodeSpec } from "@flotilla/cluster-spec";

const ROLE_PREFIX = "node-role.kubernetes.io/";

type Labels = Record<string, string>;

/** Returns the labels that a node's kubelet registers, and those that flotillad must add. */
export function splitLabels(
  spec: ClusterSpec,
  { role, labels }: NodeSpec,
): { registered: Labels; added: Labels } {
  const all = { [ROLE_PREFIX + role]: "", ...labels };
  if (getDistribution(spec).capabilities.registersRoles) return { registered: all, added: {} };

  // As with kubeadm, workers have no role. Under Compose, they join without waiting for flotillad.
  const { registered = [], added = [] } = Object.groupBy(
    Object.entries(role === "worker" ? { ...labels } : all),
    ([key]) => (key.startsWith(ROLE_PREFIX) ? "added" : "registered"),
  );
  return { registered: Object.fromEntries(registered), added: Object.fromEntries(added) };
}
