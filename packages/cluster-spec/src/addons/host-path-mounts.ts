import type { ClusterSpec } from "../spec.ts";

/**
 * Returns volumes and mounts that expose host directories to a container, read-only and at the same
 * paths.
 * @param type the hostPath type. Hosts joined with kubeadm don't have Flotilla's directories and
 *   get empty ones; there, the component images contain the binaries.
 */
export function hostPathMounts(
  dirs: readonly string[],
  type: "Directory" | "DirectoryOrCreate" = "Directory",
) {
  const named = [...new Set(dirs)].map((path, i) => ({ name: `host-${i}`, path }));
  return {
    volumes: named.map(({ name, path }) => ({ name, hostPath: { path, type } })),
    volumeMounts: named.map(({ name, path }) => ({ name, mountPath: path, readOnly: true })),
  };
}

/**
 * Returns the volumes and mounts that give an addon Flotilla's installation. On a host, Flotilla
 * may be installed on a file system that the image's root doesn't include.
 */
export function addonMounts(
  { multiHost }: ClusterSpec,
  dirs: readonly string[],
): Partial<ReturnType<typeof hostPathMounts>> {
  return multiHost ? hostPathMounts(dirs, "DirectoryOrCreate") : {};
}
