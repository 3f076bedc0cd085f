import { type KubeObject, resourceType } from "@flotilla/api";

/**
 * A machine, or a process of the cluster itself, such as a scheduler. There is no such object in Kubernetes. Whoever knows these parts can
 * put them into the snapshot, because they tell why nothing happens while an API server still answers.
 */
export interface Part extends KubeObject {
  status: {
    /** "kube-scheduler", or empty for the machine itself, whose name is that of its node */
    component: string;
    machine: string;
    /** "running", "paused", "exited" or "not ready". Machines are "running", "paused", "dead" or "stopped". */
    state: string;
  };
}
export const Parts = resourceType<Part>("flotilla.dev", "v1", "parts", "Part", false);
