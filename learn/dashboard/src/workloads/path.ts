import {
  type ClusterEvent,
  getSubject,
  type RequestServed,
  type Table,
  TRACE_MS,
  type TraceStep,
  traceRequest,
} from "@flotilla/recording";
import { componentOfStep } from "../state/trace.ts";
import { splitKey } from "../text/names.ts";

export const ACTORS = [
  "kube-apiserver",
  "etcd",
  "kube-controller-manager",
  "kube-scheduler",
  "kubelet",
] as const;

/**
 * The component that takes each step, in causal order. The steps are observed through separate
 * watches, so their times may disagree.
 */
const STAGES = {
  received: "kube-apiserver",
  written: "etcd",
  "replicaset-created": "kube-controller-manager",
  "replicaset-scaled": "kube-controller-manager",
  created: "kube-controller-manager",
  scheduled: "kube-scheduler",
  "image-pulled": "kubelet",
  "container-started": "kubelet",
  ready: "kubelet",
  endpoint: "kube-controller-manager",
  deleted: "kubelet",
} as const satisfies Record<TraceStep["what"], (typeof ACTORS)[number]>;

export interface PathStep extends TraceStep {
  actor: (typeof ACTORS)[number];
  /** The node on which the actor runs. */
  actorNode: string | undefined;
}

/**
 * Returns the path of a request through the components: the first step of each kind, along the
 * first pod that it creates.
 * @param events oldest first
 * @param table at the time of the request
 */
export function traceRequestPath(
  request: RequestServed,
  events: readonly ClusterEvent[],
  table: Table,
): PathStep[] {
  const received = request.at - request.durationMs;

  const later = events.filter(({ at }) => at >= received && at <= received + TRACE_MS);
  const first = later.find(
    (event) => event.type === "pod-created" && event.owner === getSubject(request),
  );
  const { steps } = traceRequest(
    request,
    later.filter((event) => event.type !== "pod-created" || event === first),
    table,
  );

  const podNode = steps.find(({ what }) => what === "scheduled")?.node;
  return Object.keys(STAGES)
    .map((what) => steps.find((step) => step.what === what))
    .filter((step) => step !== undefined)
    .map((step) => {
      const actor = STAGES[step.what];
      const kubeletNode = step.what === "deleted" ? undefined : podNode;
      const actorNode =
        actor === "kubelet" ? kubeletNode : splitKey(componentOfStep(step, table) ?? "")[0];
      return { ...step, actor, actorNode };
    });
}
