/**
 * Labels in the domain of Kubernetes that a kubelet may set on its own node (upstream:
 * kubelet/apis/well_known_labels.go).
 */
const KUBELET_LABELS = new Set([
  "kubernetes.io/hostname",
  "topology.kubernetes.io/zone",
  "topology.kubernetes.io/region",
  "failure-domain.beta.kubernetes.io/zone",
  "failure-domain.beta.kubernetes.io/region",
  "node.kubernetes.io/instance-type",
  "beta.kubernetes.io/instance-type",
  "kubernetes.io/os",
  "kubernetes.io/arch",
  "beta.kubernetes.io/os",
  "beta.kubernetes.io/arch",
]);
const KUBELET_DOMAINS = ["kubelet.kubernetes.io", "node.kubernetes.io"];
/**
 * The domain of restricted node labels. Administrators keep workloads away from untrusted nodes by
 * labels of this domain, so a kubelet may never set them.
 */
const RESTRICTED_DOMAIN = "node-restriction.kubernetes.io";
/**
 * The domain of node role labels. Unlike upstream's, Flotilla's kubelet registers its node with a
 * role label. It can't change that label afterwards, nor delete its node to register again.
 */
const ROLE_DOMAIN = "node-role.kubernetes.io";

/** Returns the labels that a kubelet added, changed or removed without being allowed to. */
export function forbiddenLabels(
  now: Record<string, string> = {},
  before: Record<string, string> = {},
  { registering }: { registering: boolean },
): string[] {
  const changed = Object.keys({ ...now, ...before }).filter(
    (label) => now[label] !== before[label],
  );
  return changed.filter((label) => !mayChange(label, registering)).sort();
}

function mayChange(label: string, registering: boolean): boolean {
  const slash = label.indexOf("/");
  const domain = slash < 0 ? "" : label.slice(0, slash);
  if (within(domain, RESTRICTED_DOMAIN)) return false;
  if (!within(domain, "kubernetes.io") && !within(domain, "k8s.io")) return true;
  return (
    KUBELET_LABELS.has(label) ||
    KUBELET_DOMAINS.some((known) => within(domain, known)) ||
    (registering && domain === ROLE_DOMAIN)
  );
}

const within = (domain: string, parent: string): boolean =>
  domain === parent || domain.endsWith(`.${parent}`);
