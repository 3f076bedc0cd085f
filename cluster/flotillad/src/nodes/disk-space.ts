import type { Layout, NodeSpec } from "@flotilla/cluster-spec";
import { limitAvailableSpace, measureUnwrittenBytes } from "@flotilla/linux/loop-device.ts";
import { freeSpaceBytes } from "./disk-support.ts";

const MIB = 2 ** 20;
/**
 * What a node must leave free on the host. Workers are full first, so that etcd can still record
 * their evictions.
 */
const HOST_RESERVE_BYTES = { worker: 160 * MIB, "control-plane": 32 * MIB };

/**
 * Makes each node's disk offer no more space than the host can provide. The images are sparse, and
 * together larger than that. This way `df` and the kubelet see the host filling up, and a write
 * fails with ENOSPC before the whole disk fails with I/O errors.
 */
export function limitDisksToHost(layout: Layout, nodes: readonly NodeSpec[]): void {
  const disks = nodes.map(({ name, role }) => ({
    role,
    directory: layout.node(name).root,
    image: layout.nodeDisk(name),
  }));
  const promisedBytes = disks.reduce(
    (sum, { directory, image }) => sum + measureUnwrittenBytes(directory, image),
    0,
  );
  const freeBytes = freeSpaceBytes(layout.state) - promisedBytes;
  for (const { role, directory, image } of disks) {
    limitAvailableSpace(directory, image, Math.max(0, freeBytes - HOST_RESERVE_BYTES[role]));
  }
}
