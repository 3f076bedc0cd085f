import { listClaimNames } from "../claims.ts";
import { conflictsWith, listInlineDisks } from "../inline-disks.ts";
import { type Cycle, type Plugin, reject } from "../plugin.ts";

const NO_DISK = "node(s) had no available disk";
const IN_USE =
  "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod";

/**
 * Rejects nodes where the pod would conflict with another pod on an inline disk, and ensures that a
 * ReadWriteOncePod claim is used by only one pod in the cluster.
 */
export const volumeRestrictions: Plugin = {
  name: "VolumeRestrictions",
  retryOn: ["node-added", "pod-removed", "volumes-changed"],
  begin(cycle) {
    const disks = listInlineDisks(cycle.pod);
    const inUse = isExclusiveClaimInUse(cycle);
    if (disks.length === 0 && !inUse) return {};
    return {
      filter(node) {
        if ([...node.pods.values()].some(({ pod }) => conflictsWith(disks, pod))) {
          return reject(NO_DISK);
        }
        return inUse ? reject(IN_USE) : undefined;
      },
    };
  },
};

function isExclusiveClaimInUse({ pod, snapshot, listers: { volumes: catalog } }: Cycle): boolean {
  const { namespace } = pod.metadata;
  const exclusive = listClaimNames(pod)
    .map(({ name }) => name)
    .filter((name) =>
      catalog.claim(namespace!, name)?.spec?.accessModes?.includes("ReadWriteOncePod"),
    );
  if (exclusive.length === 0) return false;
  return snapshot.nodes.some((node) =>
    [...node.pods.values()].some(
      ({ pod: other }) =>
        other.metadata.namespace === namespace &&
        listClaimNames(other).some(({ name }) => exclusive.includes(name)),
    ),
  );
}
