import type { Node, Pod } from "@flotilla/api";
import type { NodeInfo } from "@flotilla/api/scheduling/index.ts";
import type { ExtenderDocument } from "../configuration/document.ts";
import type { Rejection } from "../plugin.ts";
import type { Preemption } from "../preempt.ts";

/**
 * An external service that takes part in scheduling decisions over HTTP (kube-scheduler's extender
 * API, v1).
 */
export interface Extender {
  /** The extender's address, for log messages. */
  readonly url: string;
  /** Whether scheduling continues without this extender if a call to it fails. */
  readonly ignorable: boolean;
  /**
   * Returns whether the extender must be called for a pod with these resource requests: if it
   * manages one of them, or if it has no list of managed resources.
   */
  concerns(resources: ReadonlyMap<string, number>): boolean;
  /** Resolves to the nodes that the extender rejects, with the reasons. */
  filter?(pod: Pod, nodes: readonly NodeInfo[]): Promise<Map<string, Rejection>>;
  /** Resolves to the score of each node, already multiplied by the extender's weight. */
  prioritize?(pod: Pod, nodes: readonly NodeInfo[]): Promise<Map<string, number>>;
  /** Resolves to the preemptions that the extender accepts. It may have changed their victims. */
  preempt?(pod: Pod, candidates: readonly Preemption[]): Promise<Preemption[]>;
  /** Binds the pod instead of the scheduler. */
  bind?(pod: Pod, nodeName: string): Promise<void>;
}

/**
 * The factor by which an extender's scores are multiplied. Extenders score from 0 to 10, while
 * plugins score from 0 to 100.
 */
const SCALE = 10;

interface FilterResult {
  Nodes?: { items?: Node[] } | null;
  NodeNames?: string[] | null;
  FailedNodes?: Record<string, string> | null;
  FailedAndUnresolvableNodes?: Record<string, string> | null;
  Error?: string;
}

interface MetaVictims {
  Pods?: { UID: string }[] | null;
  NumPDBViolations?: number;
}

/**
 * Creates the client of an extender.
 * @param post sends a JSON body to a verb of the extender and resolves to its response
 */
export function createExtender(
  config: ExtenderDocument,
  post: (verb: string, body: unknown) => Promise<unknown>,
): Extender {
  const {
    filterVerb,
    prioritizeVerb,
    preemptVerb,
    bindVerb,
    managedResources = [],
    weight,
    nodeCacheCapable,
  } = config;
  const args = (pod: Pod, nodes: readonly NodeInfo[]) =>
    nodeCacheCapable
      ? { Pod: pod, Nodes: null, NodeNames: nodes.map(({ name }) => name) }
      : { Pod: pod, Nodes: { items: nodes.map(({ node }) => node) }, NodeNames: null };

  const extender: Extender = {
    url: config.urlPrefix,
    ignorable: config.ignorable === true,
    concerns: (resources) =>
      managedResources.length === 0 ||
      managedResources.some(({ name }) => (resources.get(name) ?? 0) > 0),
  };

  if (filterVerb) {
    extender.filter = async (pod, nodes) => {
      const result = (await post(filterVerb, args(pod, nodes))) as FilterResult;
      if (result.Error) throw new Error(result.Error);
      return collectRejections(nodes, result);
    };
  }

  if (prioritizeVerb) {
    extender.prioritize = async (pod, nodes) => {
      const scores = (await post(prioritizeVerb, args(pod, nodes))) as
        | { Host: string; Score: number }[]
        | null;
      return new Map((scores ?? []).map(({ Host, Score }) => [Host, Score * weight * SCALE]));
    };
  }

  if (preemptVerb) {
    extender.preempt = async (pod, candidates) => {
      const victims = (shown: (victim: Pod) => unknown) =>
        Object.fromEntries(
          candidates.map(({ node, victims, violations }) => [
            node.name,
            { Pods: victims.map(shown), NumPDBViolations: violations },
          ]),
        );
      const args = nodeCacheCapable
        ? {
            NodeNameToVictims: null,
            NodeNameToMetaVictims: victims(({ metadata }) => ({ UID: metadata.uid })),
          }
        : { NodeNameToVictims: victims((victim) => victim), NodeNameToMetaVictims: null };

      const { NodeNameToMetaVictims } = (await post(preemptVerb, { Pod: pod, ...args })) as {
        NodeNameToMetaVictims?: Record<string, MetaVictims> | null;
      };
      return Object.entries(NodeNameToMetaVictims ?? {}).map(([name, chosen]) =>
        toPreemption(name, chosen, candidates),
      );
    };
  }

  if (bindVerb) {
    extender.bind = async ({ metadata: { name, namespace, uid } }, nodeName) => {
      const body = { PodName: name, PodNamespace: namespace, PodUID: uid, Node: nodeName };
      const { Error: error } = (await post(bindVerb, body)) as { Error?: string };
      if (error) throw new Error(error);
    };
  }
  return extender;
}

/**
 * Converts an extender's response, which identifies pods only by uid.
 * @throws Error if it names an unknown node or pod
 */
function toPreemption(
  name: string,
  { Pods, NumPDBViolations }: MetaVictims,
  candidates: readonly Preemption[],
): Preemption {
  const node = candidates.find((candidate) => candidate.node.name === name)?.node;
  if (!node) {
    throw new Error(`extender claims to preempt pods on node ${name}, which is not a candidate`);
  }
  const placed = new Map([...node.pods.values()].map(({ pod }) => [pod.metadata.uid, pod]));
  const victims = (Pods ?? []).map(({ UID }) => {
    const victim = placed.get(UID);
    if (!victim) {
      throw new Error(
        `extender claims to preempt pod (UID: ${UID}) on node ${name}, but the pod is not found on that node`,
      );
    }
    return victim;
  });
  return { node, victims, violations: NumPDBViolations ?? 0 };
}

function collectRejections(
  nodes: readonly NodeInfo[],
  result: FilterResult,
): Map<string, Rejection> {
  const kept = new Set(
    result.NodeNames ?? (result.Nodes?.items ?? []).map(({ metadata }) => metadata.name),
  );
  const refused = new Map<string, Rejection>();
  for (const { name } of nodes) {
    const unresolvable = result.FailedAndUnresolvableNodes?.[name];
    const reason = unresolvable ?? result.FailedNodes?.[name];
    if (reason !== undefined) {
      refused.set(name, { reasons: [reason], unresolvable: unresolvable !== undefined });
    } else if (!kept.has(name)) {
      refused.set(name, { reasons: ["node(s) didn't pass an extender"], unresolvable: false });
    }
  }
  return refused;
}
