/** Names by which the attacher and the kubelets refer to the same CSI volume. */

/** Returns the volume's name as it appears in node.status.volumesInUse. */
export const csiVolumeName = (driver: string, handle: string): string =>
  `kubernetes.io/csi/${driver}^${handle}`;
