import { join, relative, resolve } from "node:path";
import {
  LOCAL_PATH_FS_TYPE,
  type PersistentVolume,
  quantityValue,
  storageCapacity,
} from "@flotilla/api";
import {
  type ClusterSpec,
  getHostPath,
  isWithin,
  type Layout,
  type NodeSpec,
} from "@flotilla/cluster-spec";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import type { VolumeImage } from "@flotilla/rpc/node";
import { listObjects } from "./objects.ts";

/** Returns a volume's directory relative to that of a node, or undefined if it is outside. */
function directoryOn(
  layout: Layout,
  node: NodeSpec,
  { spec }: PersistentVolume,
): string | undefined {
  const given = spec?.hostPath?.path ?? spec?.local?.path;
  if (given === undefined) return undefined;
  const path = resolve("/", given);
  if (Object.keys(node.mounts ?? {}).some((mount) => isWithin(path, mount))) return undefined;
  const paths = layout.node(node.name);
  const onHost = getHostPath(paths, path);
  return onHost.startsWith(`${paths.root}/`) && !isWithin(onHost, paths.logs)
    ? relative(paths.root, onHost)
    : undefined;
}

/**
 * Returns a node's volumes that are file system images. The object decides, because a pod could
 * create a file with an image's name. A cluster that denies host access has none, whatever its
 * objects say.
 */
export function volumeImages(
  keys: readonly KeyLine[],
  layout: Layout,
  spec: Pick<ClusterSpec, "deniesHostAccess">,
  node: NodeSpec,
): VolumeImage[] {
  if (spec.deniesHostAccess) return [];

  return listObjects<PersistentVolume>(keys, "persistentvolumes").flatMap((volume) => {
    const directory =
      volume.metadata.annotations?.[LOCAL_PATH_FS_TYPE] && directoryOn(layout, node, volume);
    return directory ? [{ directory, sizeBytes: quantityValue(storageCapacity(volume)) }] : [];
  });
}

/** Returns the node in whose directory a volume is, as those of the default StorageClass are. */
function nodeOf(layout: Layout, { spec }: PersistentVolume): string {
  return (
    relative(join(layout.state, "nodes"), resolve("/", spec?.hostPath?.path ?? "")).split("/")[0] ??
    ""
  );
}

/**
 * Returns the names of the bound PersistentVolumes whose data isn't on a node, such as NFS shares
 * and directories of the host. The volumes of hollow nodes have no data.
 */
export const externalVolumes = (
  keys: readonly KeyLine[],
  layout: Layout,
  nodes: readonly NodeSpec[],
  hollow: { has(node: string): boolean },
): string[] =>
  listObjects<PersistentVolume>(keys, "persistentvolumes")
    .filter(
      (volume) => volume.spec?.claimRef && !nodes.some((node) => directoryOn(layout, node, volume)),
    )
    .filter((volume) => !hollow.has(nodeOf(layout, volume)))
    .map(({ metadata }) => metadata.name ?? "");
