import { isNonEmpty } from "@flotilla/base";
import { matchesNodeAffinity, matchesNodeSelectorTerm, type Pod } from "../../index.ts";
import { type Instance, normalizeByMax, type Plugin, rejectUnresolvable } from "../plugin.ts";

type Affinity = NonNullable<NonNullable<NonNullable<Pod["spec"]>["affinity"]>["nodeAffinity"]>;

/**
 * NodeAffinityArgs of KubeSchedulerConfiguration: an affinity that every pod of the profile has in
 * addition to its own.
 */
interface AffinityArgs {
  addedAffinity?: Affinity;
}

export const nodeAffinity: Plugin = {
  name: "NodeAffinity",
  retryOn: ["node-added", "node-changed"],
  begin: affinity({}),
  settings: {
    schema: {
      type: "object",
      properties: {
        addedAffinity: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
      },
    },
    apply: affinity,
  },
};

function affinity({ addedAffinity }: AffinityArgs): Plugin["begin"] {
  const added = addedAffinity && { containers: [], affinity: { nodeAffinity: addedAffinity } };

  return ({ pod }) => {
    const spec = pod.spec;
    const podAffinity = spec.affinity?.nodeAffinity;
    const preferred = [podAffinity, addedAffinity].flatMap(
      (each) => each?.preferredDuringSchedulingIgnoredDuringExecution ?? [],
    );

    const nodeNames = namedNodes(podAffinity);
    if (nodeNames?.size === 0) return { preFilterRejection: "pod affinity terms conflict" };

    const instance: Instance = { nodeNames };
    if (added || spec.nodeSelector || podAffinity?.requiredDuringSchedulingIgnoredDuringExecution) {
      instance.filter = ({ node }) => {
        if (added && !matchesNodeAffinity(added, node)) {
          return rejectUnresolvable("node(s) didn't match scheduler-enforced node affinity");
        }
        return matchesNodeAffinity(spec, node)
          ? undefined
          : rejectUnresolvable("node(s) didn't match Pod's node affinity/selector");
      };
    }

    if (preferred.length > 0) {
      instance.score = ({ node }) =>
        preferred.reduce(
          (sum, p) =>
            sum + (p.weight !== 0 && matchesNodeSelectorTerm(p.preference, node) ? p.weight : 0),
          0,
        );
      instance.normalize = normalizeByMax;
    }

    return instance;
  };
}

/**
 * Returns the nodes that the required terms name, as in the pods of a DaemonSet, or undefined if a
 * term allows any name.
 */
function namedNodes(podAffinity: Affinity | undefined): Set<string> | undefined {
  const terms =
    podAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  if (terms.length === 0) return undefined;
  const names = new Set<string>();
  for (const { matchFields = [] } of terms) {
    const lists = matchFields
      .filter(({ key, operator }) => key === "metadata.name" && operator === "In")
      .map(({ values = [] }) => values);
    if (!isNonEmpty(lists)) return undefined;
    for (const name of lists[0]) if (lists.every((list) => list.includes(name))) names.add(name);
  }
  return names;
}
