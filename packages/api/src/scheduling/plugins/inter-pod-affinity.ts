import { getOrInsert } from "@flotilla/base";
import { type LabelMatcher, labelSelectorMatcher, type Pod } from "../../index.ts";
import type { NodeInfo } from "../node-info.ts";
import {
  type Cycle,
  type Instance,
  type Listers,
  MAX_SCORE,
  type Plugin,
  reject,
  rejectUnresolvable,
} from "../plugin.ts";

type ApiTerm = NonNullable<
  NonNullable<
    NonNullable<NonNullable<Pod["spec"]>["affinity"]>["podAffinity"]
  >["requiredDuringSchedulingIgnoredDuringExecution"]
>[number];

interface Term {
  key: string;
  selector: LabelMatcher;
  /** Returns whether the pod matches the selector and is in one of the term's namespaces. */
  matches(pod: Pod, listers: Listers): boolean;
}

/** The parsed rules of one pod. */
interface Terms {
  affinity: Term[];
  antiAffinity: Term[];
  /** The weights of anti-affinity are negative. */
  preferred: { term: Term; weight: number }[];
}

/**
 * A count or a weight for each topology domain, which is a label of nodes with one of its values.
 */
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
  /**
   * Weight with which the required affinity of a running pod attracts matching pods to its domain.
   */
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
    const { affinity: affinityTerms, antiAffinity: antiAffinityTerms } = getTerms(pod);
    const excluded = existingAntiAffinityDomains(cycle);
    const instance: Instance = {};

    if (affinityTerms.length + antiAffinityTerms.length > 0 || !excluded.isEmpty) {
      // A nominated pod may never be bound, so it counts for anti-affinity but can't satisfy
      // affinity.
      const satisfiesAffinity = (other: Pod) =>
        Boolean(other.spec.nodeName) && affinityTerms.every((t) => t.matches(other, listers));
      const required = affinityTerms.map(({ key, selector }) =>
        new Domains().add(key, snapshot.countPods(selector, satisfiesAffinity)),
      );
      const avoided = new Domains();
      for (const term of antiAffinityTerms) avoided.add(term.key, podsMatching(cycle, term));

      // The first pod of a group with affinity to itself would never find a match, so it may run
      // anywhere.
      const isFirstOfGroup =
        required.every(({ isEmpty }) => isEmpty) &&
        affinityTerms.every((t) => t.matches(pod, listers));

      instance.filter = (node) => {
        const missing = affinityTerms.some((t) => !(t.key in node.labels));
        const unmatched = required.some((domains) => domains.sumAt(node) === 0);
        if (missing || (unmatched && !isFirstOfGroup)) {
          return rejectUnresolvable("node(s) didn't match pod affinity rules");
        }
        if (avoided.sumAt(node) > 0) return reject("node(s) didn't match pod anti-affinity rules");
        if (excluded.sumAt(node) > 0) {
          return reject("node(s) didn't satisfy existing pods anti-affinity rules");
        }
        return undefined;
      };
    }

    const scores = preferredDomains(cycle, args);
    if (!scores.isEmpty) {
      Object.assign(instance, { score: (node: NodeInfo) => scores.sumAt(node), normalize });
    }
    return instance;
  };
}

/** The parsed terms by pod. They are cached because each cycle evaluates those of running pods. */
const parsed = new WeakMap<Pod, Terms>();

function getTerms(pod: Pod): Terms {
  return getOrInsert(parsed, pod, () => {
    const { podAffinity, podAntiAffinity } = pod.spec.affinity ?? {};
    const required = (rules: typeof podAffinity) =>
      (rules?.requiredDuringSchedulingIgnoredDuringExecution ?? []).map((term) =>
        toTerm(term, pod),
      );
    const preferred = (rules: typeof podAffinity, sign: 1 | -1) =>
      (rules?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map((w) => ({
        term: toTerm(w.podAffinityTerm, pod),
        weight: sign * w.weight,
      }));
    return {
      affinity: required(podAffinity),
      antiAffinity: required(podAntiAffinity),
      preferred: [...preferred(podAffinity, 1), ...preferred(podAntiAffinity, -1)],
    };
  });
}

function toTerm(term: ApiTerm, { metadata: { namespace: own } }: Pod): Term {
  // The API server has put matchLabelKeys into the selector, with the values that the labels had
  // when the pod was created.
  const selector = labelSelectorMatcher(term.labelSelector);
  const names = term.namespaces ?? [];
  const bySelector = term.namespaceSelector && labelSelectorMatcher(term.namespaceSelector);
  const inScope = (namespace: string, listers: Listers) => {
    if (names.length === 0 && !bySelector) return namespace === own;
    return (
      names.includes(namespace) ||
      (bySelector?.matches(listers.namespace(namespace)?.metadata.labels) ?? false)
    );
  };
  const matches = ({ metadata }: Pod, listers: Listers) =>
    selector.matches(metadata.labels) && inScope(metadata.namespace!, listers);
  return { key: term.topologyKey, selector, matches };
}

const podsMatching = ({ snapshot, listers }: Cycle, term: Term): ReadonlyMap<NodeInfo, number> =>
  snapshot.countPods(term.selector, (pod) => term.matches(pod, listers));

/** Returns the domains with pods whose required anti-affinity excludes this pod. */
function existingAntiAffinityDomains({ pod, snapshot, listers }: Cycle): Domains {
  const domains = new Domains();
  for (const { pod: other, counts } of snapshot.podsWithAffinity()) {
    for (const term of getTerms(other).antiAffinity) {
      if (term.matches(pod, listers)) domains.add(term.key, counts);
    }
  }
  return domains;
}

/**
 * Adds up by domain the weights of this pod's preferences for others, and of other pods'
 * preferences and required affinity for this one.
 */
function preferredDomains(cycle: Cycle, args: Args): Domains {
  const { pod, snapshot, listers } = cycle;
  const domains = new Domains();
  const own = getTerms(pod).preferred;
  // The setting only skips the work for pods without preferred terms of their own.
  if (args.ignorePreferredTermsOfExistingPods && own.length === 0) return domains;
  for (const { term, weight } of own) domains.add(term.key, podsMatching(cycle, term), weight);
  for (const { pod: other, counts } of snapshot.podsWithAffinity()) {
    const { preferred, affinity: required } = getTerms(other);
    for (const { term, weight } of preferred) {
      if (term.matches(pod, listers)) domains.add(term.key, counts, weight);
    }
    for (const term of required) {
      if (term.matches(pod, listers)) domains.add(term.key, counts, args.hardPodAffinityWeight);
    }
  }
  return domains;
}

function normalize(scores: readonly number[]): number[] {
  const min = Math.min(...scores);
  const max = Math.max(...scores);
  return scores.map((score) =>
    max === min ? 0 : Math.floor((MAX_SCORE * (score - min)) / (max - min)),
  );
}
