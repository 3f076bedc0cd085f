import { getTraceparent, type Pod } from "@flotilla/api";
import type { Clock, SpanAttributes, SpanOptions } from "@flotilla/base";
import type { Decision } from "./decide.ts";

/**
 * Returns the options of a span that continues the trace of the pod's creation, or begins a new
 * one.
 */
export const podSpan = (clock: Clock, pod: Pod, more?: SpanAttributes): SpanOptions => ({
  parent: getTraceparent(pod, clock.now()),
  attributes: {
    "k8s.namespace.name": pod.metadata.namespace,
    "k8s.pod.name": pod.metadata.name,
    "k8s.pod.uid": pod.metadata.uid,
    ...more,
  },
});

/**
 * Describes a decision. The results are the same as in the metric
 * scheduler_schedule_attempts_total.
 */
export function decisionAttributes(decision: Decision): SpanAttributes {
  if (decision.kind === "failed") return { result: "error" };
  if (decision.kind === "none") {
    return { result: "unschedulable", unschedulable_plugins: [...decision.plugins].join(",") };
  }
  return {
    result: "scheduled",
    "k8s.node.name": decision.node.name,
    feasible_nodes: decision.feasible.length,
  };
}
