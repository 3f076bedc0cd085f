import { rfc3339 } from "@flotilla/base";
import { cloneJson } from "../../../json-equal.ts";
import type { KubeObject } from "../../../types.ts";
import type { Pod } from "../types.ts";

/** Returns why a pod can't be assigned to a node, or undefined if it can. */
export function bindingProblem({
  metadata: { name, deletionTimestamp },
  spec,
}: Pod): string | undefined {
  if (deletionTimestamp) return `pod ${name} is being deleted, cannot be assigned to a host`;
  if (spec?.nodeName) {
    return `pod ${name} is already assigned to node ${JSON.stringify(spec.nodeName)}`;
  }
  if ((spec?.schedulingGates ?? []).length > 0) {
    return `pod ${name} has non-empty .spec.schedulingGates`;
  }
  return undefined;
}

/** Returns the pod with its node set, and with the annotations and labels of the binding. */
export function boundPod(
  current: Pod,
  binding: Pick<KubeObject, "metadata">,
  node: string,
  nowMs: number,
): Pod {
  const pod = cloneJson(current);
  pod.spec.nodeName = node;
  const { annotations, labels } = binding.metadata ?? {};
  if (annotations) pod.metadata.annotations = { ...pod.metadata.annotations, ...annotations };
  if (labels) pod.metadata.labels = { ...pod.metadata.labels, ...labels };
  // Upstream writes null for a time that was never set, but the type allows only strings.
  const times = { lastProbeTime: null as unknown as string, lastTransitionTime: rfc3339(nowMs) };
  const condition = { type: "PodScheduled", status: "True", ...times };
  const { nominatedNodeName: _, ...status } = pod.status ?? {};
  const { conditions = [] } = status;
  const at = conditions.findIndex(({ type }) => type === condition.type);
  pod.status = {
    ...status,
    conditions: at < 0 ? [...conditions, condition] : conditions.with(at, condition),
  };
  return pod;
}
