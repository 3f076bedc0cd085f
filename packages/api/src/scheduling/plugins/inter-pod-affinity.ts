import { getOrInsert } from "@flotilla/base";
import { type LabelMatcher, type LabelSelector, labelSelectorMatcher, type Pod } from "../../index.ts";
import type { NodeInfo } from "../node-info.ts";
import { type Cycle, type Instance, type Listers, MAX_SCORE, type Plugin, reject } from "../plugin.ts";

type ApiTerm = NonNullable<
  NonNullable<NonNullable<NonNullable<Pod["spec"]>["affinity"]>["podAffinity"]>["requiredDuringSchedulingIgnoredDuringExecution"]
>[number];

interface Term {
  key: string;
  selector: LabelMatcher;
  /** Whether the pod matches the selector and is in one of the term's namespaces. */
  matches(pod: Pod): boolean;
}

/** A count or a weight for each topology domain, which is a label of nodes with one of its values. */
class Domains {
  private readonly byKey = new Map<string, Map<string, number>>();

  get isEmpty(): boolean {
    return this.byKey.size === 0;
  }

  /** Adds `weight` for each of the pods to its node's domain under this topology key. */
  add(key: string, pods: ReadonlyMap<NodeInfo, number>, weight = 1): this {
    for (const [{ labels }, count] of pods) {
      const value = labels[key];
      if (value === undefined) continue;
      const values = getOrInsert(this.byKey, key, () => new Map());
      values.set(value, (values.get(value) ?? 0) + count * weight);
    }
    return this;
  }

  /** Returns the sum over the domains that the node is in. */
  sumAt({ labels }: NodeInfo): number {
    let sum = 0;
    for (const [key, values] of this.byKey) {
      const value = labels[key];
      if (value !== undefined) sum += values.get(value) ?? 0;
    }
    return sum;
  }
}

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
    const { pod, snapshot, listers } = cycle;
    const { podAffinity, podAntiAffinity } = pod.spec.affinity ?? {};
    const affinityTerms = terms(podAffinity?.requiredDuringSchedulingIgnoredDuringExecution, pod, listers);
    const antiAffinityTerms = terms(podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution, pod, listers);
    const excluded = existingAntiAffinityDomains(cycle);
    const instance: Instance = {};
    if (affinityTerms.length + antiAffinityTerms.length > 0 || !excluded.isEmpty) {
      // A nominated pod may never be bound, so it counts for anti-affinity but can't satisfy affinity.
      const satisfiesAffinity = (other: Pod) => Boolean(other.spec.nodeName) && affinityTerms.every((t) => t.matches(other));
      const required = affinityTerms.map(({ key, selector }) => new Domains().add(key, snapshot.countPods(selector, satisfiesAffinity)));
      const avoided = new Domains();
      for (const { key, selector, matches } of antiAffinityTerms) avoided.add(key, snapshot.countPods(selector, matches));
      // The first pod of a group with affinity to itself would never find a match, so it may run anywhere.
      const first = required.every(({ isEmpty }) => isEmpty) && affinityTerms.every((t) => t.matches(pod));
      instance.filter = (node) => {
        const missing = affinityTerms.some((t) => !(t.key in node.labels));
        const unmatched = required.some((domains) => domains.sumAt(node) === 0);
        if (missing || (unmatched && !first)) return reject("node(s) didn't match pod affinity rules", true);
        if (avoided.sumAt(node) > 0) return reject("node(s) didn't match pod anti-affinity rules");
        if (excluded.sumAt(node) > 0) return reject("node(s) didn't satisfy existing pods anti-affinity rules");
        return undefined;
      };
    }
    const scores = preferredDomains(cycle, args);
    if (!scores.isEmpty) Object.assign(instance, { score: (node: NodeInfo) => scores.sumAt(node), normalize });
    return instance;
  };
}

/** The terms of running pods are evaluated again in each cycle. */
const matchers = new WeakMap<LabelSelector, LabelMatcher>();

function matcherOf(selector: LabelSelector | undefined): LabelMatcher {
  return selector ? getOrInsert(matchers, selector, () => labelSelectorMatcher(selector)) : labelSelectorMatcher(selector);
}

function terms(list: readonly ApiTerm[] | undefined, owner: Pod, listers: Listers): Term[] {
  return (list ?? []).map((term) => toTerm(term, owner, listers));
}

function toTerm(term: ApiTerm, owner: Pod, listers: Listers): Term {
  // The API server has put matchLabelKeys into the selector, with the values that the labels had when the pod was created.
  const matcher = matcherOf(term.labelSelector);
  const names = term.namespaces ?? [];
  const bySelector = term.namespaceSelector && matcherOf(term.namespaceSelector);
  const inScope = (namespace: string) => {
    if (names.length === 0 && !bySelector) return namespace === owner.metadata.namespace;
    return names.includes(namespace) || (bySelector?.matches(listers.namespace(namespace)?.metadata.labels) ?? false);
  };
  return {
    key: term.topologyKey,
    selector: matcher,
    matches: (pod) => inScope(pod.metadata.namespace!) && matcher.matches(pod.metadata.labels),
  };
}

/** Returns the domains with pods whose required anti-affinity excludes this pod. */
function existingAntiAffinityDomains({ pod, snapshot, listers }: Cycle): Domains {
  const domains = new Domains();
  for (const { pod: other, counts } of snapshot.podsWithAffinity()) {
    const required = terms(other.spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution, other, listers);
    for (const term of required) if (term.matches(pod)) domains.add(term.key, counts);
  }
  return domains;
}

/**
 * Adds up by domain the weights of this pod's preferences for others, and of other pods' preferences and required affinity for
 * this one.
 */
function preferredDomains({ pod, snapshot, listers }: Cycle, args: Args): Domains {
  const domains = new Domains();
  const podTerms = preferredTerms(pod, listers);
  // The setting only skips the work for pods without preferred terms of their own.
  if (args.ignorePreferredTermsOfExistingPods && podTerms.length === 0) return domains;
  for (const { term, weight } of podTerms) domains.add(term.key, snapshot.countPods(term.selector, term.matches), weight);
  for (const { pod: other, counts } of snapshot.podsWithAffinity()) {
    for (const { term, weight } of preferredTerms(other, listers)) if (term.matches(pod)) domains.add(term.key, counts, weight);
    const hard = terms(other.spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution, other, listers);
    for (const term of hard) if (term.matches(pod)) domains.add(term.key, counts, args.hardPodAffinityWeight);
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

function normalize(scores: readonly number[]): number[] {
  const min = Math.min(...scores);
  const max = Math.max(...scores);
  return scores.map((score) => (max === min ? 0 : Math.floor((MAX_SCORE * (score - min)) / (max - min))));
}
