import type { EventRecorder } from "@flotilla/client";

/** Creates events about this node. */
export interface NodeEvents {
  normal(reason: string, message: string): void;
  warn(reason: string, message: string): void;
}

export function createNodeEvents(
  recorder: EventRecorder | undefined,
  nodeName: string,
): NodeEvents {
  const node = { apiVersion: "v1", kind: "Node", name: nodeName, uid: nodeName };
  return {
    normal: (reason, message) => recorder?.event(node, "Normal", reason, message),
    warn: (reason, message) => recorder?.event(node, "Warning", reason, message),
  };
}
