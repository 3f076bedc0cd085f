import {
  controllerOf,
  findUntoleratedTaint,
  isPodTerminating,
  type LabelMatcher,
  type LabelSelector,
  labelSelectorMatcher,
  matchesNodeAffinity,
  type Pod,
} from "../../index.ts";
import type { NodeInfo } from "../node-info.ts";
import { type Cycle, type Instance, MAX_SCORE, type Plugin, reject } from "../plugin.ts";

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
  /** True for upstream's default constraints. Nodes without the topology label are not excluded by these. */
  system: boolean;
}

type ApiConstraint = NonNullable<NonNullable<Pod["spec"]>["topologySpreadConstraints"]>[number];

/** PodTopologySpreadArgs of KubeSchedulerConfiguration: constraints for pods that have none of their own. */
interface Args {
  defaultingType: "System" | "List";
  defaultConstraints?: ApiConstraint[];
}

/**
 * Spreads similar pods over topology domains, by the pod's own constraints or, if it has none, by default over nodes and zones.
 */
export const podTopologySpread: Plugin = {
  name: "PodTopologySpread",
  retryOn: ["node-added", "node-changed", "node-removed", "pod-added", "pod-changed", "pod-removed"],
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
    const constraints = constraintsOf(cycle, args);
    const hard = constraints.filter((c) => c.hard);
    const soft = constraints.filter((c) => !c.hard);
    const instance: Instance = {};
    if (hard.length > 0) instance.filter = hardFilter(cycle, hard);
    if (soft.length > 0) Object.assign(instance, softScore(cycle, soft));
    return instance;
  };
}

function constraintsOf({ pod, listers }: Cycle, { defaultingType, defaultConstraints = [] }: Args): Constraint[] {
  const podConstraints = pod.spec.topologySpreadConstraints ?? [];
  if (podConstraints.length > 0)
    return podConstraints.map((c) => toConstraint(c, withLabelKeys(c.labelSelector, c.matchLabelKeys ?? [], pod)));
  const matcher = defaultMatcher(pod, listers);
  if (!matcher) return [];
  if (defaultingType === "List") return defaultConstraints.map((c) => toConstraint(c, matcher));
  const common = { minDomains: 1, honorAffinity: true, honorTaints: false, hard: false, matcher, system: true };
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
function withLabelKeys(selector: Parameters<typeof labelSelectorMatcher>[0], keys: readonly string[], pod: Pod): LabelMatcher {
  const labels = pod.metadata.labels ?? {};
  const added = Object.fromEntries(Object.entries(labels).filter(([key]) => keys.includes(key)));
  return labelSelectorMatcher(selector && { ...selector, matchLabels: { ...selector.matchLabels, ...added } });
}

/** Combines the selectors of the pod's services and of its controller. Returns undefined if nothing selects the pod. */
function defaultMatcher(pod: Pod, listers: Cycle["listers"]): LabelMatcher | undefined {
  const labels = pod.metadata.labels ?? {};
  const namespace = pod.metadata.namespace!;
  const matchLabels: Record<string, string> = {};
  for (const service of listers.services(namespace)) {
    const selector = service.spec?.selector;
    if (selector && Object.keys(selector).length > 0 && Object.entries(selector).every(([k, v]) => labels[k] === v)) {
      Object.assign(matchLabels, selector);
    }
  }
  const selector = ownerSelector(pod, listers);
  Object.assign(matchLabels, selector?.matchLabels ?? {});
  const matchExpressions = selector?.matchExpressions ?? [];
  if (Object.keys(matchLabels).length === 0 && matchExpressions.length === 0) return undefined;
  return labelSelectorMatcher({ matchLabels, matchExpressions });
}

function ownerSelector(pod: Pod, listers: Cycle["listers"]): LabelSelector | undefined {
  const namespace = pod.metadata.namespace!;
  const owner = controllerOf(pod);
  switch (owner?.kind) {
    case "ReplicaSet":
      return listers.replicaSet(namespace, owner.name)?.spec?.selector;
    case "StatefulSet":
      return listers.statefulSet(namespace, owner.name)?.spec?.selector;
    case "ReplicationController":
      return { matchLabels: listers.replicationController(namespace, owner.name)?.spec?.selector ?? {} };
    default:
      return undefined;
  }
}

function countOn(node: NodeInfo, pod: Pod, matcher: LabelMatcher): number {
  if (matcher.empty) return 0; // as upstream, although an empty selector matches all pods elsewhere
  let count = 0;
  for (const { pod: other } of node.pods.values()) {
    if (other.metadata.namespace === pod.metadata.namespace && !isPodTerminating(other) && matcher.matches(other.metadata.labels)) count++;
  }
  return count;
}

function matchesInclusionPolicies(node: NodeInfo, constraint: Constraint, pod: Pod): boolean {
  if (constraint.honorAffinity && !matchesNodeAffinity(pod.spec, node.node)) return false;
  return !constraint.honorTaints || !findUntoleratedTaint(node.node.spec?.taints, pod.spec.tolerations, ["NoSchedule", "NoExecute"]);
}

function hardFilter({ pod, nodes }: Cycle, constraints: Constraint[]): NonNullable<Instance["filter"]> {
  const counted = nodes.filter((n) => constraints.every((c) => c.key in n.labels));
  const states = constraints.map((constraint) => {
    const domains = new Map<string, number>();
    for (const node of counted) {
      const domain = node.labels[constraint.key];
      if (domain === undefined || !matchesInclusionPolicies(node, constraint, pod)) continue;
      domains.set(domain, (domains.get(domain) ?? 0) + countOn(node, pod, constraint.matcher));
    }
    const minCount = domains.size < constraint.minDomains ? 0 : Math.min(...domains.values());
    const self = constraint.matcher.matches(pod.metadata.labels) ? 1 : 0;
    return { constraint, domains, minCount, self };
  });
  return (node) => {
    for (const { constraint, domains, minCount, self } of states) {
      const domain = node.labels[constraint.key];
      if (domain === undefined) return reject("node(s) didn't match pod topology spread constraints (missing required label)", true);
      const skew = (domains.get(domain) ?? 0) + self - (Number.isFinite(minCount) ? minCount : 0);
      if (skew > constraint.maxSkew) return reject("node(s) didn't match pod topology spread constraints");
    }
    return undefined;
  };
}

/** Gives domains with fewer matching pods a higher score. */
function softScore(cycle: Cycle, constraints: Constraint[]): Pick<Instance, "beforeScores" | "score" | "normalize"> {
  const ignored = (node: NodeInfo) => constraints.some((c) => !c.system && !(c.key in node.labels));
  let scorers: DomainScore[] = [];
  return {
    beforeScores(feasible) {
      const counted = cycle.nodes.filter((node) => !ignored(node));
      const scored = feasible.filter((node) => !ignored(node));
      scorers = constraints.map((constraint) => domainScorer(constraint, cycle.pod, counted, scored));
    },
    score: (node) => Math.round(scorers.reduce((sum, scorer) => sum + scorer(node), 0)),
    normalize(scores) {
      const valid = [...scores].filter(([node]) => !ignored(node)).map(([, score]) => score);
      const max = Math.max(...valid);
      const min = Math.min(...valid);
      for (const [node, score] of scores) {
        if (ignored(node)) scores.set(node, 0);
        else scores.set(node, max === 0 ? MAX_SCORE : Math.floor((MAX_SCORE * (max + min - score)) / max));
      }
    },
  };
}

/** Scores how crowded a node's domain is under one constraint. */
type DomainScore = (node: NodeInfo) => number;

/**
 * The weight of each matching pod grows with the logarithm of the number of domains in which the pod could run.
 * @param counted the nodes whose pods count
 * @param scored the nodes on which the pod could run
 */
function domainScorer(constraint: Constraint, pod: Pod, counted: readonly NodeInfo[], scored: readonly NodeInfo[]): DomainScore {
  const { key, matcher, maxSkew } = constraint;
  const scoreForCount = (count: number, domains: number) => count * Math.log(domains + 2) + (maxSkew - 1);
  if (key === HOSTNAME) return (node) => (key in node.labels ? scoreForCount(countOn(node, pod, matcher), scored.length) : 0);
  // As in upstream, the nodes without the label add one to the number of domains.
  const counts = new Map<string | undefined, number>(scored.map(({ labels }) => [labels[key], 0]));
  for (const node of counted) {
    const domain = node.labels[key];
    if (domain === undefined || !counts.has(domain) || !matchesInclusionPolicies(node, constraint, pod)) continue;
    counts.set(domain, (counts.get(domain) ?? 0) + countOn(node, pod, matcher));
  }
  return ({ labels }) => (key in labels ? scoreForCount(counts.get(labels[key]) ?? 0, counts.size) : 0);
}
