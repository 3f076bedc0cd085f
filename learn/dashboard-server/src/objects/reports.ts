import { type Event, Events } from "@flotilla/api";
import type { Key } from "@flotilla/recording";
import type { Sources } from "../collector.ts";
import type { ObjectView } from "./view.ts";

const WORKLOADS = new Set(["Deployment", "StatefulSet", "DaemonSet", "Job"]);

/** Reports Kubernetes Events: warnings and image pulls. */
export function reports({ live }: Sources): ObjectView<Event> {
  return {
    type: Events,
    set({ type, reason = "", message = "", involvedObject }, at, isInitial) {
      if (isInitial) return;
      const { kind = "", namespace, name } = involvedObject;
      if (reason === "Pulled" && kind === "Pod") live.report({ type: "image-pulled", at, pod: `pod/${namespace}/${name}`, message });
      else if (type === "Warning") live.report({ type: "reported", at, object: keyOf(kind, namespace, name), reason, message });
    },
    delete() {},
  };
}

function keyOf(kind: string, namespace: string | undefined, name: string | undefined): Key | string {
  if (kind === "Pod") return `pod/${namespace}/${name}`;
  if (kind === "Node") return `node/${name}`;
  if (kind === "Service") return `service/${namespace}/${name}`;
  if (WORKLOADS.has(kind)) return `workload/${namespace}/${kind}/${name}`;
  return [kind, namespace, name].filter(Boolean).join("/");
}
