import { type KubeObject, resourceType } from "@flotilla/api";

/**
 * The TCP ports that a pod's processes listen on. This is not a Kubernetes resource. Callers that
 * can inspect pod network namespaces may add these to the snapshot, under the pod's name and
 * namespace.
 */
export interface PodSocket extends KubeObject {
  status: {
    ports: readonly {
      port: number;
      /** Bound to loopback only, so unreachable from outside the pod. */
      loopbackOnly: boolean;
    }[];
  };
}
export const PodSockets = resourceType<PodSocket>("flotilla.dev", "v1", "podsockets", "PodSocket");
