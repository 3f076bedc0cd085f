import { type KubeObject, resourceType } from "@flotilla/api";

/**
 * The TCP ports on which the programs of a pod really listen. There is no such object in Kubernetes. Whoever can look into the networks of
 * pods can put these into the snapshot. They have the names and namespaces of their pods.
 */
export interface PodSocket extends KubeObject {
  status: {
    ports: readonly {
      port: number;
      /** Listens only at 127.0.0.1 or ::1, so nobody outside of the pod can connect. */
      onlyInside: boolean;
    }[];
  };
}
export const PodSockets = resourceType<PodSocket>("flotilla.dev", "v1", "podsockets", "PodSocket", true);
