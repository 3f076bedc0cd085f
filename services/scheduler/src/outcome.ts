import {
  findCondition,
  isNotFound,
  isPodTerminating,
  type KubeObject,
  type Pod,
  Pods,
  transitionTime,
} from "@flotilla/api";
import { type Clock, type Logger, rfc3339, type Tracer } from "@flotilla/base";
import type { ApiClient, EventRecorder } from "@flotilla/client";
import type { Extender } from "./extenders/extender.ts";
import { getSchedulerName } from "./scheduler-name.ts";
import { podSpan } from "./tracing.ts";

export interface OutcomeDeps {
  client: ApiClient;
  recorder: EventRecorder;
  clock: Clock;
  log: Logger;
  /** Records spans. Undefined if tracing is off. */
  tracer?: Tracer | undefined;
}

/**
 * Binds a pod to a node, through the first of the extenders if there are any. Rejects if the API
 * server or the extender rejects.
 */
export function bind(
  deps: OutcomeDeps,
  pod: Pod,
  nodeName: string,
  binders: readonly Extender[],
): Promise<void> {
  if (!deps.tracer) return sendBinding(deps, pod, nodeName, binders);
  return deps.tracer.run("bind Pod", podSpan(deps.clock, pod, { "k8s.node.name": nodeName }), () =>
    sendBinding(deps, pod, nodeName, binders),
  );
}

async function sendBinding(
  deps: OutcomeDeps,
  pod: Pod,
  nodeName: string,
  binders: readonly Extender[],
): Promise<void> {
  const { name, namespace, uid } = pod.metadata;
  if (binders.length === 0 || !(await bindByExtender(deps, pod, nodeName, binders))) {
    const target = { apiVersion: "v1", kind: "Node", name: nodeName };
    const binding = {
      apiVersion: "v1",
      kind: "Binding",
      metadata: { name, namespace, uid },
      target,
    };
    try {
      await deps.client.createSubresource(Pods, name!, "binding", binding, { namespace });
    } catch (error) {
      throw isNotFound(error)
        ? error
        : new Error(`running Bind plugin "DefaultBinder": ${(error as Error).message}`);
    }
  }
  const message = `Successfully assigned ${namespace}/${name} to ${nodeName}`;
  deps.recorder.event(reference(pod), "Normal", "Scheduled", message, { action: "Binding" });
}

/**
 * Resolves to false if all extenders have failed and are ignorable, so that the scheduler must bind
 * the pod itself.
 */
async function bindByExtender(
  { log }: OutcomeDeps,
  pod: Pod,
  nodeName: string,
  binders: readonly Extender[],
): Promise<boolean> {
  for (const binder of binders) {
    if (!binder.bind) continue;
    try {
      await binder.bind(pod, nodeName);
      return true;
    } catch (error) {
      if (!binder.ignorable) throw error;
      log.warn("skipping ignorable extender", { url: binder.url, why: (error as Error).message });
    }
  }
  return false;
}

/** Records why a pod has no node, as an event and in its condition PodScheduled. */
export async function reportUnscheduled(
  deps: OutcomeDeps,
  pod: Pod,
  reason: "Unschedulable" | "SchedulerError",
  message: string,
): Promise<void> {
  deps.recorder.event(reference(pod), "Warning", "FailedScheduling", message, {
    action: "Scheduling",
  });
  await setPodScheduled(deps, pod, reason, message);
}

/** Records that a pod gets no node because it is being deleted. */
export function reportSkipped({ recorder }: OutcomeDeps, pod: Pod): void {
  const message = `skip schedule deleting pod: ${pod.metadata.namespace}/${pod.metadata.name}`;
  recorder.event(reference(pod), "Warning", "FailedScheduling", message, { action: "Scheduling" });
}

/**
 * Marks and deletes the victims. If one can't be deleted, deleting the rest would be pointless, so
 * it stops and resolves to false.
 */
export async function evict(
  deps: OutcomeDeps,
  preemptor: Pod,
  nodeName: string,
  victims: readonly Pod[],
): Promise<boolean> {
  const message = `${getSchedulerName(preemptor)}: preempting to accommodate a higher priority pod`;
  const now = rfc3339(deps.clock.now());
  const why = {
    type: "DisruptionTarget",
    status: "True",
    reason: "PreemptionByScheduler",
    message,
    lastTransitionTime: now,
  };
  for (const victim of victims) {
    if (isPodTerminating(victim)) continue; // already terminating for another reason
    const { name, namespace, uid, generation: observedGeneration } = victim.metadata;
    try {
      await patchStatus(deps, victim, { conditions: [{ ...why, observedGeneration }] });
      await deps.client.delete(Pods, name!, { namespace, preconditions: { uid } });
      reportPreempted(deps, preemptor, nodeName, victim);
    } catch (error) {
      if (isNotFound(error)) continue;
      deps.log.warn("could not preempt a pod", { pod: `${namespace}/${name}`, error });
      return false;
    }
  }
  return true;
}

/** Records that a victim was preempted before it was bound. */
export function reportPreemptedInMemory(
  deps: OutcomeDeps,
  preemptor: Pod,
  nodeName: string,
  victim: Pod,
): void {
  reportPreempted(deps, preemptor, nodeName, victim, " (in kube-scheduler memory).");
}

function reportPreempted(
  { recorder }: OutcomeDeps,
  preemptor: Pod,
  nodeName: string,
  victim: Pod,
  ending = "",
): void {
  const message = `Preempted by pod ${preemptor.metadata.uid} on node ${nodeName}${ending}`;
  recorder.event(reference(victim), "Normal", "Preempted", message, {
    action: "Preempting",
    related: reference(preemptor),
  });
}

/** Writes nominatedNodeName into the pod's status. The value null removes the nomination. */
export async function nominate(
  deps: OutcomeDeps,
  pod: Pod,
  nodeName: string | null,
): Promise<void> {
  try {
    await patchStatus(deps, pod, { nominatedNodeName: nodeName });
  } catch (error) {
    if (!isNotFound(error)) {
      deps.log.warn("could not nominate a node", { pod: pod.metadata.name, node: nodeName, error });
    }
  }
}

async function patchStatus({ client }: OutcomeDeps, pod: Pod, status: object): Promise<void> {
  const { name, namespace, uid } = pod.metadata;
  await client.patch(
    Pods,
    name!,
    { type: "strategic", body: { metadata: { uid }, status } },
    { namespace, subresource: "status" },
  );
}

export async function reportGated(deps: OutcomeDeps, pod: Pod): Promise<void> {
  await setPodScheduled(
    deps,
    pod,
    "SchedulingGated",
    "Scheduling is blocked due to non-empty scheduling gates",
  );
}

async function setPodScheduled(
  deps: OutcomeDeps,
  pod: Pod,
  reason: string,
  message: string,
): Promise<void> {
  const current = findCondition(pod.status?.conditions, "PodScheduled");
  if (current?.status === "False" && current.reason === reason && current.message === message) {
    return;
  }
  const lastTransitionTime = transitionTime(current, "False", deps.clock.now());
  const observedGeneration = pod.metadata.generation;
  const condition = {
    type: "PodScheduled",
    status: "False",
    reason,
    message,
    observedGeneration,
    lastProbeTime: null,
    lastTransitionTime,
  };
  try {
    await patchStatus(deps, pod, { conditions: [condition] });
  } catch (error) {
    if (!isNotFound(error)) {
      deps.log.warn("could not write the pod's condition", { pod: pod.metadata.name, error });
    }
  }
}

function reference(pod: Pod): KubeObject {
  return { ...(pod as KubeObject), apiVersion: "v1", kind: "Pod" };
}
