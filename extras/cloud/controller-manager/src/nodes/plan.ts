import { findCondition, jsonEqual, type Node, type Taint } from "@flotilla/api";
import { formatProviderId, type Instance, parseInstanceId } from "@flotilla/cloud-api";

/**
 * A kubelet with `--cloud-provider=external` registers its node with this taint, which keeps pods
 * off it until it is initialized.
 */
export const UNINITIALIZED = "node.cloudprovider.kubernetes.io/uninitialized";
/** The taint of nodes whose instance is stopped. */
export const SHUTDOWN: Taint = {
  key: "node.cloudprovider.kubernetes.io/shutdown",
  effect: "NoSchedule",
};

/** Returns the instance of a node. A node that has just registered is found by its name. */
export function findInstance(
  { metadata, spec }: Node,
  instances: readonly Instance[],
): Instance | undefined {
  if (!spec?.providerID) return instances.find(({ name }) => name === metadata.name);
  const id = parseInstanceId(spec.providerID);
  return instances.find((instance) => instance.id === id);
}

export const isUninitialized = ({ spec }: Node): boolean =>
  spec?.taints?.some(({ key }) => key === UNINITIALIZED) ?? false;

/**
 * Returns the merge patch that sets a new node's instance metadata and removes the `uninitialized`
 * taint.
 */
export function planInitialization({ metadata, spec }: Node, instance: Instance): object {
  const { type, zone, region } = instance;
  const labels = {
    "node.kubernetes.io/instance-type": type,
    "beta.kubernetes.io/instance-type": type,
    "topology.kubernetes.io/zone": zone,
    "failure-domain.beta.kubernetes.io/zone": zone,
    "topology.kubernetes.io/region": region,
    "failure-domain.beta.kubernetes.io/region": region,
  };
  const taints = (spec?.taints ?? []).filter(({ key }) => key !== UNINITIALIZED);
  return {
    metadata: { labels, resourceVersion: metadata.resourceVersion },
    spec: {
      providerID: spec?.providerID ?? formatProviderId(instance),
      taints: taints.length > 0 ? taints : null,
    },
  };
}

type Addresses = NonNullable<NonNullable<Node["status"]>["addresses"]>;

/**
 * Returns the node's addresses as the cloud knows them, in the kubelet's order. Returns undefined
 * if its status has them already.
 */
export function planAddresses(
  { status }: Node,
  { addresses, name }: Instance,
): Addresses | undefined {
  const desired: Addresses = [
    ...addresses.map((address) => ({ type: "InternalIP", address })),
    { type: "Hostname", address: name },
  ];
  return jsonEqual(status?.addresses, desired) ? undefined : desired;
}

export type LifecycleAction =
  | { kind: "nothing" }
  /** The node's instance doesn't exist any more. */
  | { kind: "delete" }
  | { kind: "taint"; taints: Taint[] };

/**
 * Decides what the state of its instance means for a node. Only nodes that aren't Ready are
 * compared with the cloud.
 */
export function planLifecycle(node: Node, instance: Instance | undefined): LifecycleAction {
  const taints = node.spec?.taints ?? [];
  const others = taints.filter(({ key }) => key !== SHUTDOWN.key);
  const isTainted = others.length < taints.length;
  const ready = findCondition(node.status?.conditions, "Ready")?.status;
  if (ready === "True") return isTainted ? { kind: "taint", taints: others } : { kind: "nothing" };
  // A newly created node may have no conditions yet.
  if (ready === undefined) return { kind: "nothing" };
  if (!instance) return { kind: "delete" };
  return instance.state === "stopped" && !isTainted
    ? { kind: "taint", taints: [...others, SHUTDOWN] }
    : { kind: "nothing" };
}
