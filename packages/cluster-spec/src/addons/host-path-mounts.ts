/**
 * Volumes and mounts that show folders of the host to a container, read-only and at the same paths.
 * @param type what the kubelet does if such a folder is missing. Hosts that joined with kubeadm have no folders of Flotilla, and get empty
 * ones. There, the images of the components contain the programs.
 */
export function sameFolders(folders: readonly string[], type: "Directory" | "DirectoryOrCreate" = "Directory") {
  const named = [...new Set(folders)].map((path, i) => ({ name: `host-${i}`, path }));
  return {
    volumes: named.map(({ name, path }) => ({ name, hostPath: { path, type } })),
    volumeMounts: named.map(({ name, path }) => ({ name, mountPath: path, readOnly: true })),
  };
}
