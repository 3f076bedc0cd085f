import {
  addResourceLists,
  findUntoleratedTaint,
  formatQuantity,
  isPodTerminal,
  matchesNodeAffinity,
  type Node,
  type Pod,
  parseQuantity,
  podRequests,
  type ResourceList,
  subtractQuantity,
} from "@flotilla/api";
import { citeField, names } from "./evidence.ts";
import type { Evidence, Finding, Severity, Text } from "./rule.ts";
import type { ClusterSnapshot } from "./snapshot.ts";

/** A reason why a pod currently doesn't fit on a node. */
interface FitFailure {
  node: Node;
  /** Nodes with the same reason are listed in one sentence. */
  reason: Text;
  /** Follows the node's name in the list, such as "(200m left)". */
  detail?: Text;
  evidence: Evidence;
}

const ZERO = parseQuantity("0");

/**
 * Checks cordons, taints, node affinity and resources. The scheduler runs more filters than these,
 * so a node that passes them isn't necessarily feasible.
 */
export function findFitFailure(
  pod: Pod,
  node: Node,
  snapshot: ClusterSnapshot,
): FitFailure | undefined {
  const { tolerations } = pod.spec;

  const taint = findUntoleratedTaint(node.spec?.taints, tolerations, ["NoSchedule", "NoExecute"]);
  if (node.spec?.unschedulable && taint?.key === "node.kubernetes.io/unschedulable") {
    return {
      node,
      reason: { en: "Cordoned", es: "Acordonados (cordon)" },
      evidence: citeField(node, "spec.unschedulable", true),
    };
  }

  if (taint) {
    const text = `${taint.key}${taint.value ? `=${taint.value}` : ""}:${taint.effect}`;
    const reason = { en: `Untolerated taint ${text}`, es: `Con el taint ${text}, que no tolera` };
    return { node, reason, evidence: citeField(node, "spec.taints", text) };
  }

  if (!matchesNodeAffinity(pod.spec, node)) {
    const requested = pod.spec.nodeSelector ?? pod.spec.affinity?.nodeAffinity;
    const reason = { en: "Missing the required labels", es: "Sin las etiquetas requeridas" };
    return {
      node,
      reason,
      evidence: citeField(
        pod,
        pod.spec.nodeSelector ? "spec.nodeSelector" : "spec.affinity.nodeAffinity",
        requested,
      ),
    };
  }

  return findShortage(pod, node, snapshot);
}

/**
 * Compares the pod's requests with the node's allocatable resources minus the requests of its other
 * pods.
 */
function findShortage(pod: Pod, node: Node, snapshot: ClusterSnapshot): FitFailure | undefined {
  const others = snapshot
    .podsOn(node.metadata.name)
    ?.filter((other) => other !== pod && !isPodTerminal(other));
  if (!others) return undefined;

  const used = others.reduce<ResourceList>(
    (sum, { spec }) => addResourceLists(sum, podRequests(spec)),
    {},
  );
  for (const [name, requested] of Object.entries(podRequests(pod.spec))) {
    const all = parseQuantity(node.status?.allocatable?.[name] ?? "0");
    const free = subtractQuantity(all, used[name] ? parseQuantity(used[name]) : ZERO);
    if (parseQuantity(requested).nanos <= free.nanos) continue;

    const left = formatQuantity(free.nanos < 0n ? ZERO : free);
    return {
      node,
      reason: {
        en: `Insufficient ${name} (it requests ${requested})`,
        es: `Sin ${name} suficiente (solicita ${requested})`,
      },
      detail: { en: ` (${left} left)`, es: ` (quedan ${left})` },
      evidence: citeField(pod, `spec.containers[*].resources.requests.${name}`, requested),
    };
  }

  return undefined;
}

/** Returns one finding per reason, listing the affected nodes. */
export function fitFailureFindings(failures: readonly FitFailure[], severity: Severity): Finding[] {
  return [...Map.groupBy(failures, ({ reason }) => reason.en).values()].map((group) => {
    const first = group[0]!;
    const format = (language: "en" | "es") =>
      `${first.reason[language]}: ${names(group.map(({ node, detail }) => `${node.metadata.name}${detail?.[language] ?? ""}`))}.`;
    return { severity, text: { en: format("en"), es: format("es") }, evidence: [first.evidence] };
  });
}
