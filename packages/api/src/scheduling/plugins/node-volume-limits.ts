import { getOrInsert } from "@flotilla/base";
import { getStorageClass, type Pod } from "../../index.ts";
import { listClaimNames } from "../claims.ts";
import type { NodeInfo } from "../node-info.ts";
import { type Plugin, reject } from "../plugin.ts";
import type { VolumeCatalog } from "../volume-catalog.ts";

/**
 * Rejects nodes that cannot attach more volumes. Each storage driver has a limit, which the node's
 * CSINode contains.
 */
export const nodeVolumeLimits: Plugin = {
  name: "NodeVolumeLimits",
  retryOn: ["node-added", "node-changed", "pod-removed", "volumes-changed"],
  begin({ pod, listers: { volumes: catalog } }) {
    const requested = volumesByDriver([pod], catalog);
    if (requested.size === 0) return {};

    const attached = attachedByNode(catalog);
    return {
      filter(node) {
        const limits: { name: string; volumes: Set<string>; limit: number }[] = [];
        for (const { name, allocatable } of catalog.csiNode(node.name)?.spec?.drivers ?? []) {
          const volumes = requested.get(name);
          if (volumes && allocatable?.count !== undefined) {
            limits.push({ name, volumes, limit: allocatable.count });
          }
        }
        if (limits.length === 0) return undefined;

        const existing = volumesByDriver(podsOn(node), catalog);
        const over = limits.some(({ name, volumes, limit }) => {
          const attachedHandles = (attached.get(node.name) ?? [])
            .filter(({ driver }) => driver === name)
            .map(({ handle }) => handle);
          const before = new Set([...(existing.get(name) ?? []), ...attachedHandles]);
          const after = new Set([...before, ...volumes]);
          return after.size > before.size && after.size > limit;
        });
        return over ? reject("node(s) exceed max volume count") : undefined;
      },
    };
  },
};

/**
 * Returns the attached volumes of each node. A volume counts toward the limit after its pod is
 * deleted, until the driver has detached it.
 */
function attachedByNode(catalog: VolumeCatalog): Map<string, { driver: string; handle: string }[]> {
  const found = new Map<string, { driver: string; handle: string }[]>();
  for (const { spec } of catalog.attachments()) {
    const handle = catalog.volume(spec.source.persistentVolumeName ?? "")?.spec?.csi?.volumeHandle;
    if (handle === undefined) continue;
    getOrInsert(found, spec.nodeName, () => []).push({ driver: spec.attacher, handle });
  }
  return found;
}

const podsOn = (node: NodeInfo): Pod[] => [...node.pods.values()].map(({ pod }) => pod);

/**
 * Returns the volumes of the pods by driver. A volume that several pods share is counted once, and
 * one that doesn't exist yet is identified by its claim.
 */
function volumesByDriver(pods: readonly Pod[], catalog: VolumeCatalog): Map<string, Set<string>> {
  const found = new Map<string, Set<string>>();
  const add = (driver: string, volume: string) =>
    found.set(driver, (found.get(driver) ?? new Set()).add(volume));
  for (const pod of pods) {
    const namespace = pod.metadata.namespace!;
    for (const { name } of listClaimNames(pod)) {
      const claim = catalog.claim(namespace, name);
      const volume = catalog.volume(claim?.spec?.volumeName ?? "");
      if (volume?.spec?.csi) {
        add(volume.spec.csi.driver, volume.spec.csi.volumeHandle);
      } else if (claim && !volume) {
        const provisioner = catalog.storageClass(getStorageClass(claim) ?? "")?.provisioner;
        if (provisioner) add(provisioner, `${namespace}/${name}`);
      }
    }
  }
  return found;
}
