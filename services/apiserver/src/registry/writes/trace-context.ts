import { jsonEqual, type KubeObject, type ResourceDefinition, setTraceparent } from "@flotilla/api";
import type { ServerContext } from "../context.ts";

/**
 * The resources whose traces a controller, the scheduler or the kubelet continues. Other objects
 * get no annotations.
 */
const TRACED = new Set([
  "/pods",
  "/replicationcontrollers",
  "apps/daemonsets",
  "apps/deployments",
  "apps/replicasets",
  "apps/statefulsets",
  "batch/jobs",
]);

/**
 * Records the request's span in an object that is about to be written, if it is new or its spec has
 * changed. So tracing never causes a write of its own or a new generation. It comes after field
 * management, so the annotations belong to no manager and never conflict.
 */
export function recordTrace(
  { tracer, clock }: ServerContext,
  def: ResourceDefinition,
  object: KubeObject,
  old?: KubeObject,
): void {
  if (!tracer || !TRACED.has(`${def.group}/${def.resource}`)) return;
  if (!old || !jsonEqual(object["spec"], old["spec"])) {
    setTraceparent(object, tracer.traceparent(), clock.now());
  }
}
