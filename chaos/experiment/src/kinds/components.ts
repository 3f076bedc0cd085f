import type { Pod, Stored } from "@flotilla/api";
import type { Component, PodRef } from "@flotilla/rpc/control";
import {
  type FaultContext,
  type Hits,
  NOTHING_HIT,
  NoTargetError,
  type SelectorKey,
} from "./fault-kind.ts";
import { filterByRole, getRoles, resolvedRole } from "./roles.ts";
import type { Choice, PodSelector } from "./selector.ts";
import { choose, getNamespaces, selectPods } from "./selector.ts";

/**
 * A virtual label that selects the leader's pod for etcd, the scheduler and the controller manager.
 */
export const LEADER_LABEL = "flotilla.dev/leader";

const MIRROR_ANNOTATION = "kubernetes.io/config.mirror";

export interface PodTarget {
  pod: Stored<Pod>;
  /** Set if the pod is a component of the control plane, which runs as a static pod. */
  component: Component | undefined;
}

/**
 * Selects running pods and samples them according to the mode.
 * @throws NoTargetError if there are none
 */
export function runningTargets(
  targets: Choice & { selector: PodSelector },
  context: FaultContext,
  key: SelectorKey = ".",
): PodTarget[] {
  return podTargets(targets, context, "Running", key);
}

/**
 * Selects pods and chooses some of them.
 * @param phase the only phase that counts, except for components
 * @throws NoTargetError
 */
export function podTargets(
  targets: Choice & { selector: PodSelector },
  context: FaultContext,
  phase?: "Running",
  key: SelectorKey = ".",
): PodTarget[] {
  const components = new Map(context.components.map((component) => [component.name, component]));
  const findComponent = ({ metadata }: Stored<Pod>) =>
    metadata.namespace === "kube-system" ? components.get(metadata.name) : undefined;
  const labelled = context.pods.map((pod) =>
    findComponent(pod)?.leader ? withLabel(pod, LEADER_LABEL, "true") : pod,
  );
  const selected = context.chosen
    ? chosenPods(targets.selector, context, key)
    : matchingPods(labelled, targets.selector, context);
  // A component's pod status may be stale, since a previous fault may have hit the API server.
  const usable = phase
    ? selected.filter(
        (pod) =>
          findComponent(pod) || (pod.status?.phase === phase && !pod.metadata.deletionTimestamp),
      )
    : selected;
  const found = context.chosen ? usable : choose(usable, targets, context.random);
  if (found.length === 0) {
    throw new NoTargetError(
      `the selector matches no pod${selected.length > 0 ? " that is running" : ""}`,
    );
  }
  return found.map((pod) => ({ pod, component: findComponent(pod) }));
}

/** Returns the matching pods in sorted order, so that a seed always chooses the same ones. */
function matchingPods(
  pods: readonly Stored<Pod>[],
  selector: PodSelector,
  context: FaultContext,
): Stored<Pod>[] {
  const [role] = getRoles(selector);
  const namespace = role === undefined ? context.namespace : resolvedRole(role, context).namespace;
  const found = filterByRole(
    selectPods(pods, context.nodes, selector, namespace),
    selector,
    context,
  );
  return found.sort((a, b) => getPodId(a).localeCompare(getPodId(b), "en"));
}

/**
 * Returns the pods that were already chosen as targets. Users can edit the records of chosen
 * targets, so pods only count if they are in a namespace that the author was authorized for.
 */
function chosenPods(
  selector: PodSelector,
  { pods, chosen = [], namespace }: FaultContext,
  key: SelectorKey,
): Stored<Pod>[] {
  const namespaces = new Set(getNamespaces(selector, namespace));
  const ids = new Set(chosen.filter(({ selectorKey }) => selectorKey === key).map(({ id }) => id));
  return pods.filter((pod) => namespaces.has(pod.metadata.namespace) && ids.has(getPodId(pod)));
}

/**
 * Identifies a pod to its container runtime, which knows a static pod by the hash of its manifest
 * and not by its mirror pod's UID.
 */
export const locatePod = (pod: Stored<Pod>): PodRef => ({
  node: pod.spec?.nodeName ?? "",
  uid:
    (isStaticPod(pod) ? pod.metadata.annotations?.[MIRROR_ANNOTATION] : undefined) ??
    pod.metadata.uid,
});

/**
 * Returns whether this is the mirror of a static pod. Anyone who can create pods can forge the
 * annotation to name another pod's UID, so it is only trusted in kube-system, where only
 * administrators create pods.
 */
export const isStaticPod = ({ metadata }: Pod): boolean =>
  metadata.namespace === "kube-system" && metadata.annotations?.[MIRROR_ANNOTATION] !== undefined;

/**
 * Selects pods with their own network namespace.
 * @param why the error message for control plane components
 * @throws NoTargetError
 */
export function podNetworkTargets(
  targets: Choice & { selector: PodSelector },
  context: FaultContext,
  why: string,
): { id: string; podRef: PodRef }[] {
  return runningTargets(targets, context).map(({ pod, component }) => {
    const id = getPodId(pod);
    if (component) throw new NoTargetError(`${id}: ${why}`);
    if (pod.spec?.hostNetwork) {
      throw new NoTargetError(`${id} uses the host network, which is shared with other pods`);
    }
    return { id, podRef: locatePod(pod) };
  });
}

/**
 * Checks that a pod has a container or an init container with each of these names.
 * @throws NoTargetError if the pod lacks one of these containers
 */
export function requireContainers(pod: Pod, names: readonly string[]): void {
  const containerNames = [...(pod.spec?.initContainers ?? []), ...(pod.spec?.containers ?? [])].map(
    ({ name }) => name,
  );
  const missing = names.find((name) => !containerNames.includes(name));
  if (missing !== undefined) {
    throw new NoTargetError(
      `${getPodId(pod)} has no container "${missing}"; it has ${containerNames.join(", ")}`,
    );
  }
}

const withLabel = (pod: Stored<Pod>, key: string, value: string): Stored<Pod> => ({
  ...pod,
  metadata: { ...pod.metadata, labels: { ...pod.metadata.labels, [key]: value } },
});

export const getPodId = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;

/** Formats a component as users write it on the command line: "etcd@cp1". */
export const formatTarget = ({ component, node }: Component): string => `${component}@${node}`;

export const describe = (component: Component): string =>
  `${component.name}${component.leader ? ", the leader" : ""}`;

export const getHits = (component: Component): Hits => ({
  ...NOTHING_HIT,
  leaders: component.leader ? [component.component] : [],
});
