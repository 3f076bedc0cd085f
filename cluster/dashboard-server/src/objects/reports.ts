import { type Event, Events } from "@flotilla/api";
import type { ClusterEvent, Key } from "@flotilla/recording";
import type { Sources } from "../collector.ts";
import type { ObjectView } from "./view.ts";

const WORKLOADS = new Set(["Deployment", "StatefulSet", "DaemonSet", "Job"]);

export const warnings = (sources: Sources): ObjectView<Event> =>
  reports(sources, "type=Warning", (object, { reason = "", message = "" }, at) => ({
    type: "reported",
    at,
    object,
    reason,
    message,
  }));

export const imagePulls = (sources: Sources): ObjectView<Event> =>
  reports(sources, "reason=Pulled,involvedObject.kind=Pod", (pod, { message = "" }, at) => ({
    type: "image-pulled",
    at,
    pod: pod as Key<"pod">,
    message,
  }));

/**
 * Reports the Kubernetes Events that match a selector. Most events match none, so the API server
 * doesn't send them.
 */
function reports(
  { live, unlisted }: Sources,
  fieldSelector: string,
  convert: (object: Key | string, event: Event, at: number) => ClusterEvent,
): ObjectView<Event> {
  return {
    type: Events,
    options: { fieldSelector },
    set(event, at, isInitial) {
      const { kind = "", namespace, name } = event.involvedObject;
      const object = buildObjectKey(kind, namespace, name);
      if (!isInitial && !unlisted.has(object as Key<"pod">)) {
        live.report(convert(object, event, at));
      }
    },
    delete() {},
  };
}

function buildObjectKey(
  kind: string,
  namespace: string | undefined,
  name: string | undefined,
): Key | string {
  if (kind === "Pod") return `pod/${namespace}/${name}`;
  if (kind === "Node") return `node/${name}`;
  if (kind === "Service") return `service/${namespace}/${name}`;
  if (WORKLOADS.has(kind)) return `workload/${namespace}/${kind}/${name}`;
  return [kind, namespace, name].filter(Boolean).join("/");
}
