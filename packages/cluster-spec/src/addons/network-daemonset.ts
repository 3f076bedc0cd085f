import type { Container, DaemonSet } from "@flotilla/api";
import { NOT_ON_HOLLOW_NODES } from "@flotilla/api/hollow.ts";

/** Passes the node name through the downward API. */
export const nodeName = {
  name: "NODE_NAME",
  valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } },
};

/**
 * Returns the DaemonSet of a per-node network agent. It tolerates all taints, because pods on a
 * node without the agent can't reach others.
 * @param pod extra pod spec fields
 * @param container the pod's only container
 */
export function networkDaemon(name: string, pod: object, container: Container): DaemonSet {
  const labels = { "k8s-app": name };

  return {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name, namespace: "kube-system", labels },
    spec: {
      selector: { matchLabels: labels },
      updateStrategy: { type: "RollingUpdate" },
      template: {
        metadata: { labels },
        spec: {
          nodeSelector: { "kubernetes.io/os": "linux" },
          automountServiceAccountToken: false,
          ...pod,
          hostNetwork: true,
          priorityClassName: "system-node-critical",
          affinity: NOT_ON_HOLLOW_NODES,
          tolerations: [{ operator: "Exists" }],
          terminationGracePeriodSeconds: 5,
          containers: [{ env: [nodeName], securityContext: { privileged: true }, ...container }],
        },
      },
    },
  } as DaemonSet;
}
