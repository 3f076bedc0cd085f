import type { Container } from "@flotilla/api";
import type { EventRecorder } from "@flotilla/client";
import { formatFieldPath, type Pod } from "../pods/pod.ts";
import type { EventSink } from "../worker/deps.ts";

/** Creates events about this node's pods. An event about a container names it in fieldPath. */
export function createPodEvents(recorder: EventRecorder | undefined): EventSink {
  return {
    emit(pod: Pod, type, reason, message, container?: Container) {
      const { name, namespace, uid, resourceVersion } = pod.metadata;
      const fieldPath = container ? { fieldPath: formatFieldPath(pod, container) } : {};
      recorder?.event(
        { apiVersion: "v1", kind: "Pod", name, namespace, uid, resourceVersion, ...fieldPath },
        type,
        reason,
        message,
      );
    },
  };
}
