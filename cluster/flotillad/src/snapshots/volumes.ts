import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  LOCAL_PATH_FS_TYPE,
  type PersistentVolume,
  quantityValue,
  storageCapacity,
} from "@flotilla/api";
import { isWithin } from "@flotilla/base";
import { type ClusterSpec, NODE_PATHS, type NodeSpec } from "@flotilla/cluster-spec";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import type { VolumeImage } from "@flotilla/rpc/node";
import { listObjects } from "./objects.ts";

const HOSTNAME_LABEL = "kubernetes.io/hostname";

/**
 * Returns a volume's directory relative to a node's directory, or undefined if snapshots don't have
 * it.
 */
function directoryOn(node: NodeSpec, { spec }: PersistentVolume): string | undefined {
  const given = spec?.hostPath?.path ?? spec?.local?.path;
  if (given === undefined) return undefined;
  const path = resolve("/", given);
  const unsaved = [...Object.keys(node.mounts ?? {}), "/dev", NODE_PATHS.run, NODE_PATHS.logs];
  return path === "/" || unsaved.some((each) => isWithin(path, each)) ? undefined : path.slice(1);
}

/**
 * Returns a node's volumes that are file system images. The object decides, because a pod could
 * create a file with an image's name. A cluster that denies host access has none, whatever its
 * objects say.
 */
export function volumeImages(
  keys: readonly KeyLine[],
  spec: Pick<ClusterSpec, "deniesHostAccess">,
  node: NodeSpec,
): VolumeImage[] {
  if (spec.deniesHostAccess) return [];

  const images: VolumeImage[] = [];
  for (const volume of listObjects<PersistentVolume>(keys, "persistentvolumes")) {
    const directory =
      volume.metadata.annotations?.[LOCAL_PATH_FS_TYPE] && directoryOn(node, volume);
    if (directory) images.push({ directory, sizeBytes: quantityValue(storageCapacity(volume)) });
  }
  return images;
}

/**
 * Returns the names of the bound PersistentVolumes whose data isn't on a node, such as NFS shares
 * and directories of the host.
 */
export const externalVolumes = (keys: readonly KeyLine[], nodes: readonly NodeSpec[]): string[] =>
  listObjects<PersistentVolume>(keys, "persistentvolumes")
    .filter((volume) => volume.spec?.claimRef && !nodes.some((node) => directoryOn(node, volume)))
    .map(({ metadata }) => metadata.name ?? "");

/** Returns the names of the bound PersistentVolumes that are on nodes, but in no snapshot. */
export function unsavedNodeVolumes(keys: readonly KeyLine[]): string[] {
  const isUnsaved = ({ spec }: PersistentVolume) => {
    const path = spec?.hostPath?.path ?? spec?.local?.path;
    const directories = [NODE_PATHS.run, NODE_PATHS.logs];
    return path !== undefined && directories.some((each) => isWithin(resolve("/", path), each));
  };
  return listObjects<PersistentVolume>(keys, "persistentvolumes")
    .filter((volume) => volume.spec?.claimRef && isUnsaved(volume))
    .map(({ metadata }) => metadata.name ?? "");
}

/** Returns the directories that PersistentVolumes may have on a node, relative to the node's. */
export const volumeDirectories = (keys: readonly KeyLine[], node: NodeSpec): string[] =>
  listObjects<PersistentVolume>(keys, "persistentvolumes")
    .map((volume) => directoryOn(node, volume))
    .filter((directory) => directory !== undefined);

/**
 * Returns the directories that bound PersistentVolumes may have on a node, leaving out the volumes
 * that are tied to another node.
 */
export function boundDirectories(keys: readonly KeyLine[], node: NodeSpec): string[] {
  return listObjects<PersistentVolume>(keys, "persistentvolumes")
    .filter((volume) => volume.spec?.claimRef)
    .filter((volume) => [undefined, getHostname(node)].includes(findPinnedHostname(volume)))
    .map((volume) => directoryOn(node, volume))
    .filter((directory) => directory !== undefined);
}

/** Returns the bound PersistentVolumes that have their data on this node, and on no other. */
export function listVolumesOn(
  node: NodeSpec,
  volumes: readonly PersistentVolume[],
): PersistentVolume[] {
  return volumes.filter(
    (volume) =>
      volume.status?.phase === "Bound" &&
      directoryOn(node, volume) &&
      findPinnedHostname(volume) === getHostname(node),
  );
}

/**
 * Returns the bound PersistentVolumes that any node may have a directory for, and for which this
 * one does.
 * @param root the node's directory on the host
 */
export function listUnpinnedVolumesOn(
  node: NodeSpec,
  root: string,
  volumes: readonly PersistentVolume[],
): PersistentVolume[] {
  return volumes.filter((volume) => {
    if (volume.status?.phase !== "Bound" || findPinnedHostname(volume)) return false;
    const directory = directoryOn(node, volume);
    return directory !== undefined && existsSync(join(root, directory));
  });
}

/** Returns the names of the bound PersistentVolumes whose node is none of these. */
export function volumesOfOtherNodes(
  keys: readonly KeyLine[],
  nodes: readonly NodeSpec[],
): string[] {
  const hostnames = [undefined, ...nodes.map(getHostname)];
  return listObjects<PersistentVolume>(keys, "persistentvolumes")
    .filter((volume) => volume.spec?.claimRef && !hostnames.includes(findPinnedHostname(volume)))
    .map(({ metadata }) => metadata.name ?? "");
}

const getHostname = ({ name, labels }: NodeSpec): string => labels?.[HOSTNAME_LABEL] ?? name;

/** Returns the only node that a volume's affinity allows, or undefined if it may allow others. */
function findPinnedHostname({ spec }: PersistentVolume): string | undefined {
  const [term, ...otherTerms] = spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  const { values = [] } =
    term?.matchExpressions?.find(
      ({ key, operator }) => key === HOSTNAME_LABEL && operator === "In",
    ) ?? {};
  return otherTerms.length === 0 && values.length === 1 ? values[0] : undefined;
}
