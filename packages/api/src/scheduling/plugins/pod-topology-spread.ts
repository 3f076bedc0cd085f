import {
  findUntoleratedTaint,
  getControllerRef,
  isPodTerminating,
  type LabelMatcher,
  type LabelSelector,
  labelSelectorMatcher,
  matchesLabels,
  matchesNodeAffinity,
  type Pod,
} from "../../index.ts";
import type { NodeInfo } from "../node-info.ts";
import {
  type Cycle,
  type Instance,
  MAX_SCORE,
  type Plugin,
  reject,
  rejectUnresolvable,
} from "../plugin.ts";

const HOSTNAME = "kubernetes.io/hostname";
const ZONE = "topology.kubernetes.io/zone";

interface Constraint {
  key: string;
  maxSkew: number;
  hard: boolean;
  minDomains: number;
  matcher: LabelMatcher;
  honorAffinity: boolean;
  honorTaints: boolean;
  /**
   * True for upstream's default constraints. Nodes without the topology label are not excluded by
   * these.
   */
  system: boolean;
}

type ApiConstraint = NonNullable<NonNullable<Pod["spec"]>["topologySpreadConstraints"]>[number];

/**
 * PodTopologySpreadArgs of KubeSchedulerConfiguration: constraints for pods that have none of their
 * own.
 */
interface Args {
  defaultingType: "System" | "List";
  defaultConstraints?: ApiConstraint[];
}

/**
 * Spreads similar pods over topology domains, by the pod's own constraints or, if it has none, by
 * default over nodes and zones.
 */
export const podTopologySpread: Plugin = {
  name: "PodTopologySpread",
  retryOn: [
    "node-added",
    "node-changed",
    "node-removed",
    "pod-added",
    "pod-changed",
    "pod-removed",
  ],
  begin: spread({ defaultingType: "System" }),
  settings: {
    schema: {
      type: "object",
      properties: {
        defaultingType: { type: "string", enum: ["System", "List"], default: "System" },
        defaultConstraints: {
          type: "array",
          items: {
            type: "object",
            required: ["maxSkew", "topologyKey", "whenUnsatisfiable"],
            properties: {
              maxSkew: { type: "integer", minimum: 1 },
              topologyKey: { type: "string", minLength: 1 },
              whenUnsatisfiable: { type: "string", enum: ["DoNotSchedule", "ScheduleAnyway"] },
            },
          },
        },
      },
    },
    apply: spread,
  },
};

function spread(args: Args): Plugin["begin"] {
  return (cycle) => {
    const constraints = resolveConstraints(cycle, args);
    const hard = constraints.filter((c) => c.hard);
    const soft = constraints.filter((c) => !c.hard);
    const instance: Instance = {};
    if (hard.length > 0) instance.filter = hardFilter(cycle, hard);
    if (soft.length > 0) Object.assign(instance, softScore(cycle, soft));
    return instance;
  };
}

function resolveConstraints(
  { pod, listers }: Cycle,
  { defaultingType, defaultConstraints = [] }: Args,
): Constraint[] {
  const podConstraints = pod.spec.topologySpreadConstraints ?? [];
  if (podConstraints.length > 0) {
    return podConstraints.map((c) =>
      toConstraint(c, withLabelKeys(c.labelSelector, c.matchLabelKeys ?? [], pod)),
    );
  }
  const matcher = defaultMatcher(pod, listers);
  if (!matcher) return [];
  if (defaultingType === "List") return defaultConstraints.map((c) => toConstraint(c, matcher));
  const common = {
    minDomains: 1,
    honorAffinity: true,
    honorTaints: false,
    hard: false,
    matcher,
    system: true,
  };
  return [
    { ...common, key: HOSTNAME, maxSkew: 3 },
    { ...common, key: ZONE, maxSkew: 5 },
  ];
}

const toConstraint = (c: ApiConstraint, matcher: LabelMatcher): Constraint => ({
  key: c.topologyKey,
  maxSkew: c.maxSkew,
  hard: c.whenUnsatisfiable === "DoNotSchedule",
  minDomains: c.minDomains ?? 1,
  matcher,
  honorAffinity: c.nodeAffinityPolicy !== "Ignore",
  honorTaints: c.nodeTaintsPolicy === "Honor",
  system: false,
});

/** Adds the pod's values of the labels in `matchLabelKeys` to the selector. */
function withLabelKeys(
  selector: Parameters<typeof labelSelectorMatcher>[0],
  keys: readonly string[],
  pod: Pod,
): LabelMatcher {
  const labels = pod.metadata.labels ?? {};
  const added = Object.fromEntries(Object.entries(labels).filter(([key]) => keys.includes(key)));
  return labelSelectorMatcher(
    selector && { ...selector, matchLabels: { ...selector.matchLabels, ...added } },
  );
}

/**
 * Combines the selectors of the pod's services and of its controller. Returns undefined if nothing
 * selects the pod.
 */
function defaultMatcher(pod: Pod, listers: Cycle["listers"]): LabelMatcher | undefined {
  const labels = pod.metadata.labels ?? {};
  const namespace = pod.metadata.namespace!;
  const matchLabels: Record<string, string> = {};
  for (const service of listers.services(namespace)) {
    const selector = service.spec?.selector;
    if (selector && matchesLabels(selector, labels)) Object.assign(matchLabels, selector);
  }
  const selector = ownerSelector(pod, listers);
  Object.assign(matchLabels, selector?.matchLabels ?? {});
  const matchExpressions = selector?.matchExpressions ?? [];
  if (Object.keys(matchLabels).length === 0 && matchExpressions.length === 0) return undefined;
  return labelSelectorMatcher({ matchLabels, matchExpressions });
}

function ownerSelector(pod: Pod, listers: Cycle["listers"]): LabelSelector | undefined {
  const namespace = pod.metadata.namespace!;
  const owner = getControllerRef(pod);
  switch (owner?.kind) {
    case "ReplicaSet":
      return listers.replicaSet(namespace, owner.name)?.spec?.selector;
    case "StatefulSet":
      return listers.statefulSet(namespace, owner.name)?.spec?.selector;
    case "ReplicationController":
      return {
        matchLabels: listers.replicationController(namespace, owner.name)?.spec?.selector ?? {},
      };
    default:
      return undefined;
  }
}

/** Returns how many pods that count for the constraint are on each node that has any. */
function matchingPods(
  { pod, snapshot }: Cycle,
  { matcher }: Constraint,
): ReadonlyMap<NodeInfo, number> {
  // As upstream, although an empty selector matches all pods elsewhere.
  if (matcher.empty) return new Map();
  const { namespace } = pod.metadata;
  return snapshot.countPods(
    matcher,
    (other) => other.metadata.namespace === namespace && !isPodTerminating(other),
  );
}

function matchesInclusionPolicies(node: NodeInfo, constraint: Constraint, pod: Pod): boolean {
  if (constraint.honorAffinity && !matchesNodeAffinity(pod.spec, node.node)) return false;
  return (
    !constraint.honorTaints ||
    !findUntoleratedTaint(node.taints, pod.spec.tolerations, ["NoSchedule", "NoExecute"])
  );
}

function hardFilter(cycle: Cycle, constraints: Constraint[]): NonNullable<Instance["filter"]> {
  const { pod, snapshot } = cycle;
  const counted = snapshot.nodes.filter((n) => constraints.every((c) => c.key in n.labels));

  const states = constraints.map((constraint) => {
    const pods = matchingPods(cycle, constraint);
    const domains = new Map<string, number>();
    for (const node of counted) {
      const domain = node.labels[constraint.key];
      if (domain === undefined || !matchesInclusionPolicies(node, constraint, pod)) continue;
      domains.set(domain, (domains.get(domain) ?? 0) + (pods.get(node) ?? 0));
    }

    const minCount = domains.size < constraint.minDomains ? 0 : Math.min(...domains.values());
    const self = constraint.matcher.matches(pod.metadata.labels) ? 1 : 0;
    return { constraint, domains, minCount, self };
  });

  return (node) => {
    for (const { constraint, domains, minCount, self } of states) {
      const domain = node.labels[constraint.key];
      if (domain === undefined) {
        return rejectUnresolvable(
          "node(s) didn't match pod topology spread constraints (missing required label)",
        );
      }
      const skew = (domains.get(domain) ?? 0) + self - (Number.isFinite(minCount) ? minCount : 0);
      if (skew > constraint.maxSkew) {
        return reject("node(s) didn't match pod topology spread constraints");
      }
    }

    return undefined;
  };
}

/** Gives domains with fewer matching pods a higher score. */
function softScore(
  cycle: Cycle,
  constraints: Constraint[],
): Pick<Instance, "beforeScores" | "score" | "normalize"> {
  const requiredKeys = constraints.filter(({ system }) => !system).map(({ key }) => key);
  const isCounted = ({ labels }: NodeInfo) => requiredKeys.every((key) => key in labels);
  let scorers: DomainScore[] = [];
  return {
    beforeScores(feasible) {
      const scored = feasible.filter(isCounted);
      scorers = constraints.map((constraint) => domainScorer(cycle, constraint, isCounted, scored));
    },
    score(node) {
      let sum = 0;
      for (const scorer of scorers) sum += scorer(node);
      return Math.round(sum);
    },
    normalize(scores, nodes) {
      const counted = nodes.map(isCounted);
      const valid = scores.filter((_, i) => counted[i]);
      const max = Math.max(...valid);
      const min = Math.min(...valid);
      const scaled = (score: number) =>
        max === 0 ? MAX_SCORE : Math.floor((MAX_SCORE * (max + min - score)) / max);
      return scores.map((score, i) => (counted[i] ? scaled(score) : 0));
    },
  };
}

/** Scores how crowded a node's domain is under one constraint. */
type DomainScore = (node: NodeInfo) => number;

/**
 * Returns the function that scores nodes under one constraint. The weight of each matching pod
 * grows with the logarithm of the number of domains in which the pod could run.
 * @param isCounted whether the pods of a node count
 * @param scored the nodes on which the pod could run
 */
function domainScorer(
  cycle: Cycle,
  constraint: Constraint,
  isCounted: (node: NodeInfo) => boolean,
  scored: readonly NodeInfo[],
): DomainScore {
  const { key, maxSkew } = constraint;
  const pods = matchingPods(cycle, constraint);
  if (key === HOSTNAME) {
    const weight = Math.log(scored.length + 2);
    return (node) => (HOSTNAME in node.labels ? (pods.get(node) ?? 0) * weight + (maxSkew - 1) : 0);
  }

  // As in upstream, the nodes without the label add one to the number of domains.
  const counts = new Map<string | undefined, number>();
  for (const { labels } of scored) counts.set(labels[key], 0);
  for (const [node, count] of pods) {
    const domain = node.labels[key];
    const before = domain === undefined ? undefined : counts.get(domain);
    if (
      before !== undefined &&
      isCounted(node) &&
      matchesInclusionPolicies(node, constraint, cycle.pod)
    ) {
      counts.set(domain, before + count);
    }
  }

  const weight = Math.log(counts.size + 2);
  return ({ labels }) => {
    const domain = labels[key];
    return domain === undefined ? 0 : (counts.get(domain) ?? 0) * weight + (maxSkew - 1);
  };
}
