import type { Pod, PodSpec, Volume } from "../types.ts";

const listContainers = ({ initContainers = [], containers, ephemeralContainers = [] }: PodSpec) => [
  ...initContainers,
  ...(containers ?? []),
  ...ephemeralContainers,
];

const given = (names: (string | undefined)[]): string[] =>
  names.filter((name) => name !== undefined && name !== "") as string[];

/** Returns the names of all Secrets to which a pod refers. */
export function listSecretNames(spec: PodSpec): string[] {
  const containers = listContainers(spec);
  return given([
    ...(spec.imagePullSecrets ?? []).map(({ name }) => name),
    ...containers.flatMap(({ envFrom = [] }) => envFrom.map(({ secretRef }) => secretRef?.name)),
    ...containers.flatMap(({ env = [] }) =>
      env.map(({ valueFrom }) => valueFrom?.secretKeyRef?.name),
    ),
    ...(spec.volumes ?? []).flatMap((volume) => [
      volume.secret?.secretName,
      volume.azureFile?.secretName,
      ...[
        volume.cephfs,
        volume.cinder,
        volume.flexVolume,
        volume.rbd,
        volume.scaleIO,
        volume.iscsi,
        volume.storageos,
      ].map((source) => source?.secretRef?.name),
      volume.csi?.nodePublishSecretRef?.name,
      ...(volume.projected?.sources ?? []).map(({ secret }) => secret?.name),
    ]),
  ]);
}

/** Returns the names of all ConfigMaps to which a pod refers. */
export function listConfigMapNames(spec: PodSpec): string[] {
  const containers = listContainers(spec);
  return given([
    ...containers.flatMap(({ envFrom = [] }) =>
      envFrom.map(({ configMapRef }) => configMapRef?.name),
    ),
    ...containers.flatMap(({ env = [] }) =>
      env.map(({ valueFrom }) => valueFrom?.configMapKeyRef?.name),
    ),
    ...(spec.volumes ?? []).flatMap(({ configMap, projected }) => [
      configMap?.name,
      ...(projected?.sources ?? []).map((source) => source.configMap?.name),
    ]),
  ]);
}

/**
 * Returns the type of API object that a static pod refers to, if any. It must not refer to any: it
 * runs without an API server, and a node could otherwise read any Secret by claiming that a static
 * pod needs it.
 */
export function referencesOfStaticPod({ spec }: Pod): string | undefined {
  if (!spec) return undefined;
  if (spec.serviceAccountName) return "serviceaccounts";
  if (listSecretNames(spec).length > 0) return "secrets";
  if (listConfigMapNames(spec).length > 0) return "configmaps";
  if ((spec.resourceClaims ?? []).length > 0) return "resourceclaims";
  return (spec.volumes ?? []).map(describeReference).find((reference) => reference !== undefined);
}

function describeReference(volume: Volume): string | undefined {
  if (volume.configMap) return "configmaps (via configmap volumes)";
  if (volume.secret) return "secrets (via secret volumes)";
  if (volume.csi) return "csidrivers (via CSI volumes)";
  if (volume.glusterfs) return "endpoints (via glusterFS volumes)";
  if (volume.persistentVolumeClaim) return "persistentvolumeclaims";
  if (volume.ephemeral) return "persistentvolumeclaims (via ephemeral volumes)";
  if (volume.azureFile) return "secrets (via azureFile volumes)";
  for (const source of volume.projected?.sources ?? []) {
    if (source.configMap) return "configmaps (via projected volumes)";
    if (source.secret) return "secrets (via projected volumes)";
    if (source.serviceAccountToken) return "serviceaccounts (via projected volumes)";
    if (source.clusterTrustBundle) return "clustertrustbundles";
    if (source.podCertificate) return "podcertificates";
  }
  return undefined;
}
