import { escapeContainerArg } from "@flotilla/base";
import { stringify } from "yaml";

export interface HostPathVolume {
  name: string;
  hostPath: { path: string; type?: string | undefined };
  /**
   * How the container mounts the volume. By default, it is mounted at its path on the node, and is
   * writable.
   */
  mount?: { mountPath: string; readOnly?: boolean | undefined };
}

export interface StaticPod {
  component: string;
  args: string[];
  env?: Record<string, string> | undefined;
  annotations?: Record<string, string>;
  /** Whether its flags may reference user files: policies, keys, configurations. */
  readsFiles: boolean;
  /**
   * Resource requests with kubeadm's values. The scheduler counts them when it places other pods on
   * the node.
   */
  requests: { cpu: string; memory?: string };
  probes: { liveness?: object; readiness?: object; startup?: object };
}

/**
 * Returns a static pod's manifest, with the same labels, priority and host network as kubeadm's. It
 * has no RuntimeClass, because resolving one needs the API server, which isn't running yet. A
 * kubelet flag selects the process runtime for static pods instead.
 */
export function staticPodManifest(
  pod: StaticPod,
  image: string,
  volumes: readonly HostPathVolume[] = [],
): string {
  const volumeMounts = volumes.map(({ name, hostPath, mount }) => ({
    name,
    mountPath: hostPath.path,
    ...mount,
  }));

  return stringify(
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: {
        name: pod.component,
        namespace: "kube-system",
        labels: { component: pod.component, tier: "control-plane" },
        ...(pod.annotations && { annotations: pod.annotations }),
      },
      spec: {
        hostNetwork: true,
        priority: 2000001000,
        priorityClassName: "system-node-critical",
        securityContext: { seccompProfile: { type: "RuntimeDefault" } },
        containers: [
          {
            name: pod.component,
            image,
            imagePullPolicy: "IfNotPresent",
            command: [pod.component, ...pod.args.map(escapeContainerArg)],
            ...(pod.env && {
              env: Object.entries(pod.env).map(([name, value]) => ({ name, value })),
            }),
            resources: { requests: pod.requests },
            ...(volumes.length > 0 ? { volumeMounts } : {}),
            ...(pod.probes.startup ? { startupProbe: pod.probes.startup } : {}),
            ...(pod.probes.liveness ? { livenessProbe: pod.probes.liveness } : {}),
            ...(pod.probes.readiness ? { readinessProbe: pod.probes.readiness } : {}),
          },
        ],
        ...(volumes.length > 0
          ? { volumes: volumes.map(({ name, hostPath }) => ({ name, hostPath })) }
          : {}),
      },
    },
    { lineWidth: 0 },
  );
}

interface Http {
  host: string;
  port: number;
  path: string;
  scheme: "HTTP" | "HTTPS";
}

export const httpProbe = (http: Http, timing: object): object => ({ httpGet: http, ...timing });
