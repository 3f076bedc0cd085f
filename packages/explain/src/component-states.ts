import { type KubeObject, resourceType } from "@flotilla/api";

/**
 * The state of a node or of a component process, such as a scheduler. This is not a Kubernetes
 * resource. Callers may add these to the snapshot to explain why nothing progresses although an API
 * server responds.
 */
export interface ComponentState extends KubeObject {
  status: {
    /** The component's name, such as "kube-scheduler". It is empty for the node itself. */
    component: string;
    node: string;
    /**
     * "running", "paused", "exited" or "not ready". Nodes are "running", "paused", "dead" or
     * "stopped".
     */
    state: string;
  };
}
export const ComponentStates = resourceType<ComponentState>(
  "flotilla.dev",
  "v1",
  "componentstates",
  "ComponentState",
  { namespaced: false },
);
