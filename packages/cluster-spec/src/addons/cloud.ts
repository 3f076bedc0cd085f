import type { CSIDriver, DaemonSet, Deployment, StorageClass } from "@flotilla/api";
import { urlHost } from "@flotilla/base";
import { failoverArgs } from "../failover.ts";
import { FLOTILLA_PATHS, NODE_PATHS } from "../node-paths.ts";
import { apiServiceAddress } from "../spec.ts";
import { hostPathMounts } from "./host-path-mounts.ts";
import { networkDaemon } from "./network-daemonset.ts";
import type { AddonConfig } from "./objects.ts";

/** The name under which the CSI driver (extras/cloud/csi) registers. */
const DISK_DRIVER = "disk.flotilla.dev";

/** Returns the CSI node plugin, which lets pods on every node use cloud volumes. */
export const cloudDisk = ({ image }: AddonConfig): DaemonSet =>
  networkDaemon(
    "cloud-disk",
    { runtimeClassName: "process" },
    {
      name: "cloud-disk",
      image: image("cloud-disk"),
      args: ["--node-name=$(NODE_NAME)", "--node-root=/", `--kubelet-dir=${NODE_PATHS.kubelet}`],
      resources: { requests: { cpu: "10m" } },
    },
  );

export const diskDriver: CSIDriver = {
  metadata: { name: DISK_DRIVER },
  spec: { attachRequired: true, podInfoOnMount: false, fsGroupPolicy: "File" },
};

/**
 * The StorageClass of cloud disks. The volumes of this class outlive their node, unlike the volumes
 * of the default class.
 */
export const diskClass: StorageClass = {
  metadata: { name: "cloud-disk" },
  provisioner: DISK_DRIVER,
  reclaimPolicy: "Delete",
  volumeBindingMode: "WaitForFirstConsumer",
};

const AUTOSCALER = "cluster-autoscaler";
const metadata = { name: AUTOSCALER, namespace: "kube-system", labels: { "k8s-app": AUTOSCALER } };

export const autoscalerAccount = { metadata };

/**
 * Adds and removes cloud instances. Upstream's cluster-autoscaler can replace it, with the same
 * `--cloud-config`.
 */
export function autoscaler({ image, spec }: AddonConfig): Deployment {
  const { volumes, volumeMounts } = hostPathMounts([FLOTILLA_PATHS.autoscaler]);

  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: {
      replicas: 1,
      selector: { matchLabels: metadata.labels },
      template: {
        metadata: { labels: metadata.labels },
        spec: {
          serviceAccountName: AUTOSCALER,
          priorityClassName: "system-cluster-critical",
          runtimeClassName: "process",
          // On a control plane node, it doesn't block the scale-down of a node group.
          nodeSelector: { "node-role.kubernetes.io/control-plane": "" },
          tolerations: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }],
          volumes,
          containers: [
            {
              name: AUTOSCALER,
              image: image(AUTOSCALER),
              workingDir: FLOTILLA_PATHS.autoscaler,
              args: [
                "--cloud-provider=externalgrpc",
                "--cloud-config=pod-config.yaml",
                `--kubernetes=https://${urlHost(apiServiceAddress(spec))}`,
                ...failoverArgs(spec, "cluster-autoscaler"),
              ],
              volumeMounts,
              resources: { requests: { cpu: "10m", memory: "60Mi" } },
              livenessProbe: {
                httpGet: { path: "/health-check", port: 8085 },
                initialDelaySeconds: 30,
                timeoutSeconds: 5,
              },
            },
          ],
        },
      },
    },
  } as Deployment;
}
