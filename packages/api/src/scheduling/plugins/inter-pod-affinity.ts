import { type LabelMatcher, labelSelectorMatcher, type Pod } from "../../index.ts";
import type { NodeInfo } from "../node-info.ts";
import { type Cycle, type Instance, type Listers, MAX_SCORE, type Plugin, reject } from "../plugin.ts";

type ApiTerm = NonNullable<
  NonNullable<NonNullable<NonNullable<Pod["spec"]>["affinity"]>["podAffinity"]>["requiredDuringSchedulingIgnoredDuringExecution"]
>[number];

interface Term {
  key: string;
  matches(pod: Pod): boolean;
}

/** Maps a topology domain, written as "key=value", to a count or a weight. */
type Domains = Map<string, number>;

/** InterPodAffinityArgs of KubeSchedulerConfiguration. */
interface Args {
  /** Weight with which the required affinity of a running pod attracts matching pods to its domain. */
  hardPodAffinityWeight: number;
  ignorePreferredTermsOfExistingPods?: boolean;
}

export const interPodAffinity: Plugin = {
  name: "InterPodAffinity",
  retryOn: ["node-added", "node-changed", "pod-added", "pod-changed", "pod-removed"],
  begin: affinity({ hardPodAffinityWeight: 1 }),
  settings: {
    schema: {
      type: "object",
      properties: {
        hardPodAffinityWeight: { type: "integer", minimum: 0, maximum: 100, default: 1 },
        ignorePreferredTermsOfExistingPods: { type: "boolean" },
      },
    },
    apply: affinity,
  },
};

function affinity(args: Args): Plugin["begin"] {
  return (cycle) => {
    const { pod, nodes, listers } = cycle;
    const { podAffinity, podAntiAffinity } = pod.spec.affinity ?? {};
    const affinityTerms = terms(podAffinity?.requiredDuringSchedulingIgnoredDuringExecution, pod, listers);
    const antiAffinityTerms = terms(podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution, pod, listers);
    const excluded = existingAntiAffinityDomains(cycle);
    const instance: Instance = {};
    if (affinityTerms.length + antiAffinityTerms.length + excluded.size > 0) {
      // A nominated pod may never be bound, so it counts for anti-affinity but can't satisfy affinity.
      const satisfiesAffinity = (other: Pod) => Boolean(other.spec.nodeName) && affinityTerms.every((t) => t.matches(other));
      const affinityDomains = affinityTerms.map((term) => domainsWith(nodes, term.key, satisfiesAffinity));
      const antiAffinityDomains = antiAffinityTerms.map((term) => domainsWith(nodes, term.key, (other) => term.matches(other)));
      // The first pod of a group with affinity to itself would never find a match, so it may run anywhere.
      const first = affinityDomains.every((d) => d.size === 0) && affinityTerms.every((t) => t.matches(pod));
      instance.filter = (node) => {
        const missing = affinityTerms.some((t) => !(t.key in node.labels));
        const unmatched = affinityTerms.some((t, i) => !affinityDomains[i]?.has(domainOf(node, t.key) ?? ""));
        if (missing || (unmatched && !first)) return reject("node(s) didn't match pod affinity rules", true);
        if (antiAffinityTerms.some((t, i) => antiAffinityDomains[i]?.has(domainOf(node, t.key) ?? "")))
          return reject("node(s) didn't match pod anti-affinity rules");
        for (const domain of excluded) {
          if (domainOf(node, domain.slice(0, domain.indexOf("="))) === domain) {
            return reject("node(s) didn't satisfy existing pods anti-affinity rules");
          }
        }
        return undefined;
      };
    }
    const scores = preferredDomains(cycle, args);
    if (scores.size > 0) Object.assign(instance, scoring(scores));
    return instance;
  };
}

function domainOf(node: NodeInfo, key: string): string | undefined {
  const value = node.labels[key];
  return value === undefined ? undefined : `${key}=${value}`;
}

function terms(list: readonly ApiTerm[] | undefined, owner: Pod, listers: Listers): Term[] {
  return (list ?? []).map((term) => toTerm(term, owner, listers));
}

function toTerm(term: ApiTerm, owner: Pod, listers: Listers): Term {
  // The API server has put matchLabelKeys into the selector, with the values that the labels had when the pod was created.
  const matcher = labelSelectorMatcher(term.labelSelector);
  const names = term.namespaces ?? [];
  const bySelector: LabelMatcher | undefined = term.namespaceSelector ? labelSelectorMatcher(term.namespaceSelector) : undefined;
  const inScope = (namespace: string) => {
    if (names.length === 0 && !bySelector) return namespace === owner.metadata.namespace;
    return names.includes(namespace) || (bySelector?.matches(listers.namespace(namespace)?.metadata.labels) ?? false);
  };
  return { key: term.topologyKey, matches: (pod) => inScope(pod.metadata.namespace!) && matcher.matches(pod.metadata.labels) };
}

function domainsWith(nodes: readonly NodeInfo[], key: string, matches: (pod: Pod) => boolean): Domains {
  const domains: Domains = new Map();
  for (const node of nodes) {
    const domain = domainOf(node, key);
    if (domain === undefined) continue;
    for (const { pod } of node.pods.values()) if (matches(pod)) domains.set(domain, (domains.get(domain) ?? 0) + 1);
  }
  return domains;
}

/** Returns the domains with pods whose required anti-affinity excludes this pod. */
function existingAntiAffinityDomains({ pod, nodes, listers }: Cycle): Set<string> {
  const domains = new Set<string>();
  for (const node of nodes) {
    for (const { pod: other } of node.pods.values()) {
      const list = other.spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
      if (!list) continue;
      for (const term of terms(list, other, listers)) {
        const domain = domainOf(node, term.key);
        if (domain !== undefined && term.matches(pod)) domains.add(domain);
      }
    }
  }
  return domains;
}

/**
 * Adds up by domain the weights of this pod's preferences for others, and of other pods' preferences and required affinity for
 * this one.
 */
function preferredDomains({ pod, nodes, listers }: Cycle, args: Args): Domains {
  const domains: Domains = new Map();
  const add = (node: NodeInfo, key: string, weight: number) => {
    const domain = domainOf(node, key);
    if (domain !== undefined) domains.set(domain, (domains.get(domain) ?? 0) + weight);
  };
  const podTerms = preferredTerms(pod, listers);
  // The setting only skips the work for pods without preferred terms of their own.
  if (args.ignorePreferredTermsOfExistingPods && podTerms.length === 0) return domains;
  for (const node of nodes) {
    for (const { pod: other } of node.pods.values()) {
      for (const { term, weight } of podTerms) if (term.matches(other)) add(node, term.key, weight);
      if (!other.spec.affinity) continue;
      for (const { term, weight } of preferredTerms(other, listers)) if (term.matches(pod)) add(node, term.key, weight);
      const hard = terms(other.spec.affinity.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution, other, listers);
      for (const term of hard) if (term.matches(pod)) add(node, term.key, args.hardPodAffinityWeight);
    }
  }
  return domains;
}

function preferredTerms(pod: Pod, listers: Listers): { term: Term; weight: number }[] {
  const { podAffinity, podAntiAffinity } = pod.spec.affinity ?? {};
  const affinityTerms = podAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  const antiAffinityTerms = podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  return [
    ...affinityTerms.map((w) => ({ term: toTerm(w.podAffinityTerm, pod, listers), weight: w.weight })),
    ...antiAffinityTerms.map((w) => ({ term: toTerm(w.podAffinityTerm, pod, listers), weight: -w.weight })),
  ];
}

function scoring(domains: Domains): Pick<Instance, "score" | "normalize"> {
  const keys = new Set([...domains.keys()].map((d) => d.slice(0, d.indexOf("="))));
  return {
    score: (node) => [...keys].reduce((sum, key) => sum + (domains.get(domainOf(node, key) ?? "") ?? 0), 0),
    normalize(scores) {
      const min = Math.min(...scores.values());
      const max = Math.max(...scores.values());
      for (const [node, score] of scores) scores.set(node, max === min ? 0 : Math.floor((MAX_SCORE * (score - min)) / (max - min)));
    },
  };
}
