import {
  type DaemonSet,
  DaemonSets,
  type Pod,
  type PodTemplateSpec,
  type Toleration,
} from "@flotilla/api";
import { controllerRef, templateHash } from "@flotilla/controller";
import { podFromTemplate } from "../shared/pod-control.ts";

export const HASH_LABEL = "controller-revision-hash";
const GENERATION_LABEL = "pod-template-generation";
const GENERATION_ANNOTATION = "deprecated.daemonset.template.generation";
const PREFIX = "node.kubernetes.io/";

/** Returns the tolerations with which a daemon pod keeps running on a node that has problems. */
function daemonTolerations(hostNetwork: boolean) {
  const exists = (key: string, effect: string) => ({
    key: PREFIX + key,
    operator: "Exists",
    effect,
  });
  return [
    exists("not-ready", "NoExecute"),
    exists("unreachable", "NoExecute"),
    exists("disk-pressure", "NoSchedule"),
    exists("memory-pressure", "NoSchedule"),
    exists("pid-pressure", "NoSchedule"),
    exists("unschedulable", "NoSchedule"),
    ...(hostNetwork ? [exists("network-unavailable", "NoSchedule")] : []),
  ];
}

/** Returns the pod template with the labels and tolerations that every daemon pod gets. */
export function daemonTemplate(set: DaemonSet, hash: string): PodTemplateSpec {
  const template = set.spec.template;
  const generation = set.metadata.annotations?.[GENERATION_ANNOTATION];
  const labels = {
    ...template.metadata?.labels,
    [HASH_LABEL]: hash,
    ...(generation ? { [GENERATION_LABEL]: generation } : {}),
  };
  const templateTolerations = template.spec?.tolerations ?? [];
  const needed = daemonTolerations(template.spec?.hostNetwork === true);
  const isLike = (a: Toleration, b: Toleration) =>
    a.key === b.key && a.effect === b.effect && a.operator === b.operator;
  // The controller's tolerations replace the matching ones in the template, whose tolerationSeconds
  // would let the pod be evicted.
  const kept = templateTolerations.map((o) => needed.find((t) => isLike(o, t)) ?? o);
  const added = needed.filter((t) => !kept.includes(t));
  return {
    ...template,
    metadata: { ...template.metadata, labels },
    spec: { ...template.spec!, tolerations: [...kept, ...added] },
  };
}

/**
 * Returns the hash for a new revision of the template. Afterwards the hash is read from the
 * ControllerRevision.
 */
export function computeHash(set: DaemonSet): string {
  return templateHash(set.spec.template, set.status?.collisionCount ?? 0);
}

/**
 * Creates a daemon pod. Its affinity allows only this node, so the scheduler can place it nowhere
 * else.
 */
export function daemonPod(set: DaemonSet, hash: string, node: string): Pod {
  const pod = podFromTemplate(
    daemonTemplate(set, hash),
    set.metadata,
    controllerRef(DaemonSets, set),
  );
  const affinity = pod.spec.affinity ?? {};
  const matchFields = [{ key: "metadata.name", operator: "In", values: [node] }];
  // The template's own terms have been checked when the node was chosen.
  const terms = [{ matchFields }];
  const nodeAffinity = {
    ...affinity.nodeAffinity,
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms },
  };
  return { ...pod, spec: { ...pod.spec, affinity: { ...affinity, nodeAffinity } } };
}

/** Returns the node on which a daemon pod runs or is supposed to run. */
export function targetNode(pod: Pod): string | undefined {
  if (pod.spec?.nodeName) return pod.spec.nodeName;
  const required = pod.spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  for (const term of required?.nodeSelectorTerms ?? []) {
    const field = term.matchFields?.find((f) => f.key === "metadata.name" && f.operator === "In");
    if (field?.values?.length === 1) return field.values[0];
  }
  return undefined;
}
