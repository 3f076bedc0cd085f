import type { Pod } from "../index.ts";

/** A disk that a pod names in its own spec, without a claim. */
export interface InlineDisk {
  /** Equal for all volumes that refer to this disk. */
  id: string;
  /** Whether the pod can use the disk together with other pods of its node, if these can, too. */
  shareable: boolean;
}

const disk = (shareable: boolean | undefined, ...names: unknown[]): InlineDisk => ({
  id: JSON.stringify(names),
  shareable: shareable ?? false,
});

/** Returns the pod's disks of the kinds that only one pod of a node may write to. */
export function listInlineDisks(pod: Pod): InlineDisk[] {
  return (pod.spec.volumes ?? []).flatMap(
    ({ gcePersistentDisk: gce, awsElasticBlockStore: ebs, iscsi, rbd }) => {
      if (gce) return disk(gce.readOnly, "gce", gce.pdName);
      // EBS volumes can't be shared, even read-only.
      if (ebs) return disk(false, "ebs", ebs.volumeID);
      if (iscsi) return disk(iscsi.readOnly, "iscsi", iscsi.iqn);
      // One common monitor shows that two volumes are in the same Ceph cluster, so the image is
      // listed once for each.
      if (rbd) {
        return rbd.monitors.map((monitor) =>
          disk(rbd.readOnly, "rbd", monitor, rbd.pool, rbd.image),
        );
      }
      return [];
    },
  );
}

/** Returns whether another pod uses one of the disks in a way that rules out sharing it. */
export function conflictsWith(disks: readonly InlineDisk[], other: Pod): boolean {
  return listInlineDisks(other).some((used) =>
    disks.some(({ id, shareable }) => id === used.id && !(shareable && used.shareable)),
  );
}
