import { isConditionTrue, type Node } from "@flotilla/api";
import type { EventRecorder, Informer } from "@flotilla/client";

/** Records events when nodes are registered or removed, and when they become NotReady. */
export function recordNodeEvents(recorder: EventRecorder, nodes: Informer<Node>): void {
  /**
   * Records an event for a node. As upstream, the node's name serves as the uid, which `kubectl
   * describe node` searches for.
   */
  const recordEvent = ({ metadata: { name } }: Node, reason: string, message: string) => {
    recorder.event(
      { kind: "Node", apiVersion: "v1", name, uid: name },
      "Normal",
      reason,
      `Node ${name} ${message}`,
    );
  };

  const isReady = ({ status }: Node) => isConditionTrue(status?.conditions, "Ready");

  nodes.subscribe({
    add: (node) =>
      recordEvent(
        node,
        "RegisteredNode",
        `event: Registered Node ${node.metadata.name} in Controller`,
      ),
    update: (node, old) => {
      if (isReady(old) && !isReady(node)) {
        recordEvent(node, "NodeNotReady", "status is now: NodeNotReady");
      }
    },
    delete: (node) =>
      recordEvent(
        node,
        "RemovingNode",
        `event: Removing Node ${node.metadata.name} from Controller`,
      ),
  });
}
