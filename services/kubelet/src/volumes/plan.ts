import { join, normalize, resolve } from "node:path";
import { allContainers, type Pod, type Volume } from "../pods/pod.ts";

/** How a volume of a pod is created. `path` is where it is on this node. */
export type VolumePlan =
  | { kind: "emptyDir"; path: string; memory: boolean; sizeLimit?: string }
  | { kind: "hostPath"; path: string; type: string }
  /** The files have the contents of API objects, and are updated with them. */
  | { kind: "files"; path: string; volume: Volume }
  /** A directory or a disk of this node that belongs to a PersistentVolume. */
  | { kind: "local"; path: string; source: string; fsType: string | undefined }
  | { kind: "nfs"; path: string; server: string; share: string }
  | { kind: "csi" }
  /** The runtime mounts the image itself, so the kubelet creates no directory. */
  | { kind: "image" }
  | { kind: "unsupported"; plugin: string };

export const podDirectory = (root: string, uid: string): string => join(root, "pods", uid);

/**
 * Returns the volumes that a container mounts, or from which it reads variables. A pod doesn't wait
 * for the others.
 */
export function usedVolumes(pod: Pod): Volume[] {
  const names = allContainers(pod).flatMap(
    ({ volumeMounts = [], volumeDevices = [], env = [] }) => [
      ...[...volumeMounts, ...volumeDevices].map(({ name }) => name),
      ...env.map(({ valueFrom }) => valueFrom?.fileKeyRef?.volumeName),
    ],
  );
  return (pod.spec?.volumes ?? []).filter(({ name }) => names.includes(name));
}

/**
 * Returns the paths in a volume at which containers mount other volumes. Mounts with a subPath are
 * omitted, because they may be files as well as directories.
 */
export function nestedMountPaths(pod: Pod, volume: string): string[] {
  return allContainers(pod).flatMap(({ volumeMounts = [] }) => {
    const withoutSubPath = volumeMounts.filter(
      ({ subPath, subPathExpr }) => !subPath && !subPathExpr,
    );
    const paths = withoutSubPath.map(({ mountPath }) => resolve("/", mountPath));
    const volumePaths = paths.filter((_, i) => withoutSubPath[i]!.name === volume);
    return volumePaths.flatMap((outer) =>
      paths
        .filter((path) => path.startsWith(`${outer}/`))
        .map((path) => path.slice(outer.length + 1)),
    );
  });
}

/**
 * Returns the plan for a volume. Only volumes from a PersistentVolume can have the field `local`.
 */
export function planVolume(
  root: string,
  pod: Pod,
  volume: Volume & { local?: { path: string; fsType?: string } },
): VolumePlan {
  const at = (plugin: string) =>
    join(podDirectory(root, pod.metadata.uid), "volumes", `kubernetes.io~${plugin}`, volume.name);

  if (volume.emptyDir) {
    const { medium, sizeLimit } = volume.emptyDir;
    return { kind: "emptyDir", path: at("empty-dir"), memory: medium === "Memory", sizeLimit };
  }
  if (volume.hostPath) {
    return { kind: "hostPath", path: volume.hostPath.path, type: volume.hostPath.type ?? "" };
  }
  if (volume.configMap) return { kind: "files", path: at("configmap"), volume };
  if (volume.secret) return { kind: "files", path: at("secret"), volume };
  if (volume.downwardAPI) return { kind: "files", path: at("downward-api"), volume };
  if (volume.projected) return { kind: "files", path: at("projected"), volume };
  if (volume.local) {
    return {
      kind: "local",
      path: at("local-volume"),
      source: volume.local.path,
      fsType: volume.local.fsType,
    };
  }
  if (volume.nfs) {
    return { kind: "nfs", path: at("nfs"), server: volume.nfs.server, share: volume.nfs.path };
  }
  if (volume.csi) return { kind: "csi" };
  if (volume.image) return { kind: "image" };

  const plugin = Object.keys(volume).find((key) => key !== "name");
  // A volume without any source is an emptyDir.
  return plugin === undefined
    ? { kind: "emptyDir", path: at("empty-dir"), memory: false }
    : { kind: "unsupported", plugin };
}

/** Normalizes a relative path. Returns undefined if it escapes the volume. */
export function safeRelative(path: string): string | undefined {
  const clean = normalize(path);
  return clean.startsWith("/") || clean === ".." || clean.startsWith("../") ? undefined : clean;
}
