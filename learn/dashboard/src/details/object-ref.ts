import type { Key, ObjectRef } from "@flotilla/recording";

const WORKLOADS: Record<string, string> = {
  Deployment: "apps/v1/deployments",
  StatefulSet: "apps/v1/statefulsets",
  DaemonSet: "apps/v1/daemonsets",
  Job: "batch/v1/jobs",
};

/** Returns the Kubernetes object behind an entry, if any. Processes, for example, have none. */
export function findObjectRef(key: Key): ObjectRef | undefined {
  const [type, first = "", second = "", third = ""] = key.split("/");
  switch (type) {
    case "node":
      return { type: "v1/nodes", name: first };
    case "pod":
      return { type: "v1/pods", namespace: first, name: second };
    case "replicaset":
      return { type: "apps/v1/replicasets", namespace: first, name: second };
    case "service":
      return { type: "v1/services", namespace: first, name: second };
    case "ingress":
      return { type: "networking.k8s.io/v1/ingresses", namespace: first, name: second };
    case "workload":
      return { type: WORKLOADS[second] ?? "", namespace: first, name: third };
    default:
      return undefined;
  }
}
