// The volumes under test, and the objects that they need. NFS and raw block volumes are missing:
// they need a server or a device.
import { join } from "node:path";

export const CSI_DRIVER = "toy";

/** Volumes whose file `value` follows an API object. */
export const API_VOLUMES = {
  "config-map": { configMap: { name: "values" } },
  secret: { secret: { secretName: "values" } },
  "downward-api": {
    downwardAPI: {
      items: [{ path: "value", fieldRef: { fieldPath: "metadata.labels['value']" } }],
    },
  },
  projected: {
    projected: {
      sources: [{ secret: { name: "values" } }, { serviceAccountToken: { path: "token" } }],
    },
  },
};

const CLAIM = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } };

/**
 * Returns the volumes that a container can write to.
 * @param host a directory of the node with the subdirectories "host-path" and "local"
 */
export const writableVolumes = (host: string) => ({
  "empty-dir": { emptyDir: {} },
  memory: { emptyDir: { medium: "Memory" } },
  "host-path": { hostPath: { path: join(host, "host-path"), type: "Directory" } },
  provisioned: { persistentVolumeClaim: { claimName: "provisioned" } },
  local: { persistentVolumeClaim: { claimName: "local" } },
  ephemeral: { ephemeral: { volumeClaimTemplate: { spec: CLAIM } } },
  csi: { csi: { driver: CSI_DRIVER } },
});

export function storageObjects(host: string, node: string): object[] {
  const onNode = {
    matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }],
  };

  return [
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "provisioned" },
      spec: CLAIM,
    },
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "local" },
      spec: { ...CLAIM, storageClassName: "local" },
    },
    {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: "local" },
      spec: {
        accessModes: CLAIM.accessModes,
        capacity: { storage: "1Mi" },
        storageClassName: "local",
        local: { path: join(host, "local") },
        mountOptions: ["noatime"], // makes the kubelet mount the directory
        nodeAffinity: { required: { nodeSelectorTerms: [onNode] } },
      },
    },
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "CSIDriver",
      metadata: { name: CSI_DRIVER },
      spec: { attachRequired: false, volumeLifecycleModes: ["Ephemeral"] },
    },
  ];
}

export const valueObjects = (value: string): object[] => [
  { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "values" }, data: { value } },
  { apiVersion: "v1", kind: "Secret", metadata: { name: "values" }, data: { value: btoa(value) } },
];
