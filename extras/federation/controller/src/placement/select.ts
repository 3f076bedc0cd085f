import {
  type KubeObject,
  type LabelSelector,
  matchesLabelSelector,
  matchesRequirement,
  type SelectorOperator,
  type Stored,
} from "@flotilla/api";
import type {
  Cluster,
  ClusterAffinity,
  PropagationPolicy,
  ResourceSelector,
} from "@flotilla/federation-api";

const OPERATORS: Record<string, SelectorOperator> = {
  In: "in",
  NotIn: "notin",
  Exists: "exists",
  DoesNotExist: "!",
};

/** Returns whether a cluster is selected. Without an affinity, every cluster is. */
export function matchesCluster(
  { metadata, spec }: Stored<Cluster>,
  affinity: ClusterAffinity | undefined,
): boolean {
  if (!affinity) return true;
  const name = metadata.name;
  if (affinity.exclude?.includes(name)) return false;
  if (affinity.clusterNames?.length && !affinity.clusterNames.includes(name)) return false;
  if (affinity.labelSelector && !matchesLabelSelector(affinity.labelSelector, metadata.labels)) {
    return false;
  }

  const fields: Record<string, string[]> = {
    provider: spec.provider ? [spec.provider] : [],
    region: spec.region ? [spec.region] : [],
    zone: spec.zones ?? [],
  };
  return (affinity.fieldSelector?.matchExpressions ?? []).every(
    ({ key, operator, values = [] }) => {
      const found = fields[key] ?? [];
      const selectorOperator = OPERATORS[operator];
      if (!selectorOperator) return false;

      // A cluster may have several zones. All of them have to be in the list.
      if (found.length === 0) {
        return matchesRequirement({ key, operator: selectorOperator, values }, {});
      }
      return found.every((value) =>
        matchesRequirement({ key, operator: selectorOperator, values }, { [key]: value }),
      );
    },
  );
}

/**
 * Returns how specifically a selector matches an object, from 1 to 3, or 0 if it doesn't match.
 * @param namespace the namespace of the selector's policy, or undefined if it is cluster-scoped
 */
export function computePrecision(
  selector: ResourceSelector,
  object: KubeObject,
  namespace: string | undefined,
): number {
  const { metadata } = object;
  if (selector.apiVersion !== object.apiVersion || selector.kind !== object.kind) return 0;
  const where = namespace ?? selector.namespace;
  if (where && where !== metadata.namespace) return 0;
  if (selector.name) return selector.name === metadata.name ? 3 : 0;
  if (!selector.labelSelector) return 1;
  return matchesLabelSelector(selector.labelSelector as LabelSelector, metadata.labels) ? 2 : 0;
}

/** Returns the highest precision of several selectors. */
export const bestPrecision = (
  selectors: readonly ResourceSelector[],
  object: KubeObject,
  namespace: string | undefined,
): number =>
  Math.max(0, ...selectors.map((selector) => computePrecision(selector, object, namespace)));

/** Identifies a policy. Those without a namespace are cluster-scoped. */
export interface PolicyRef {
  name: string;
  namespace?: string;
}

const isPolicy = ({ metadata }: PropagationPolicy, ref: PolicyRef): boolean =>
  metadata.name === ref.name && metadata.namespace === ref.namespace;

/**
 * Chooses the policy for an object. The current policy is kept while it matches, even if a better
 * one appears. Otherwise the order is: namespaced before cluster-scoped, higher priority, more
 * specific selector, name.
 * @param current the policy that has claimed the object
 */
export function choosePolicy(
  policies: readonly Stored<PropagationPolicy>[],
  object: KubeObject,
  current: PolicyRef | undefined,
): Stored<PropagationPolicy> | undefined {
  const found = policies
    .filter(({ metadata }) => !metadata.deletionTimestamp)
    .map((policy) => ({
      policy,
      precision: bestPrecision(policy.spec.resourceSelectors, object, policy.metadata.namespace),
    }))
    .filter(({ precision }) => precision > 0);
  const kept = current && found.find(({ policy }) => isPolicy(policy, current));
  if (kept) return kept.policy;
  const [best] = found.sort(
    (a, b) =>
      Number(b.policy.metadata.namespace !== undefined) -
        Number(a.policy.metadata.namespace !== undefined) ||
      (b.policy.spec.priority ?? 0) - (a.policy.spec.priority ?? 0) ||
      b.precision - a.precision ||
      (a.policy.metadata.name < b.policy.metadata.name ? -1 : 1),
  );
  return best?.policy;
}
