import {
  getStorageClass,
  ignoreNotFound,
  isAlreadyExists,
  Nodes,
  type PersistentVolume,
  PersistentVolumeClaims,
  PersistentVolumes,
  SELECTED_NODE,
  StorageClasses,
} from "@flotilla/api";
import { objectKey, splitKey } from "@flotilla/client";
import { Reconciler, selfKey } from "@flotilla/controller";
import type { CloudContext } from "../context.ts";
import { tolerateNotFound } from "../tolerate-not-found.ts";
import { FINALIZER, planProvision, planRemoval, volumeFor } from "./provision-plan.ts";

/** Provisions a cloud disk for each claim that names this provisioner. */
export function startDiskProvisioner(context: CloudContext): Reconciler {
  const { client, cloud, informers } = context;
  const claims = informers.informer(PersistentVolumeClaims);
  const classes = informers.informer(StorageClasses);
  const nodes = informers.informer(Nodes);
  const recorder = context.recorder("cloud-disk-provisioner");

  const controller = new Reconciler(context, {
    name: "cloud_disk_provision",
    reads: [claims, classes, nodes],
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const claim = claims.lister.get(name, namespace);
      if (!claim) return;

      const className = getStorageClass(claim) ?? "";
      const storageClass = classes.lister.get(className);
      const step = planProvision(
        claim,
        storageClass,
        nodes.lister.get(claim.metadata.annotations?.[SELECTED_NODE] ?? ""),
      );
      if (step.kind === "none" || !storageClass) return;

      const failed = (why: string) =>
        recorder.event(
          claim,
          "Warning",
          "ProvisioningFailed",
          `failed to provision volume with StorageClass "${className}": ${why}`,
        );
      if (step.kind === "refuse") return failed(step.why);

      recorder.event(
        claim,
        "Normal",
        "Provisioning",
        `External provisioner is provisioning volume for claim "${key}"`,
      );
      try {
        const { sizeBytes, zone } = step;
        const disk = await cloud.create("volumes", {
          name: step.name,
          sizeBytes,
          ...(zone ? { zone } : {}),
        });
        await client
          .create(PersistentVolumes, volumeFor(claim, storageClass, disk))
          .catch((error) => {
            if (!isAlreadyExists(error)) throw error;
          });

        recorder.event(
          claim,
          "Normal",
          "ProvisioningSucceeded",
          `Successfully provisioned volume ${disk.name}`,
        );
      } catch (error) {
        failed((error as Error).message);
        throw error;
      }
    },
  });
  controller.watch(claims, selfKey);
  // A claim may reach the cache before its class or its node.
  const unbound = () =>
    claims.lister
      .list()
      .filter(({ spec }) => !spec?.volumeName)
      .map(({ metadata }) => objectKey(metadata));
  controller.watch(classes, unbound, { on: ["add"] });
  controller.watch(nodes, unbound, { on: ["add"] });
  return controller;
}

/** Deletes the disks of released volumes. */
export function startDiskRemover(context: CloudContext): Reconciler {
  const { client, cloud, informers } = context;
  const volumes = informers.informer(PersistentVolumes);
  const recorder = context.recorder("cloud-disk-provisioner");

  const removeFinalizer = async (volume: PersistentVolume): Promise<void> => {
    const { name = "", resourceVersion } = volume.metadata;
    const finalizers = (volume.metadata.finalizers ?? []).filter((one) => one !== FINALIZER);
    await tolerateNotFound(
      client.patch(PersistentVolumes, name, {
        type: "merge",
        body: { metadata: { finalizers, resourceVersion } },
      }),
    );
  };
  const controller = new Reconciler(context, {
    name: "cloud_disk_remove",
    reads: [volumes],
    reconcile: async (name) => {
      const cached = volumes.lister.get(name);
      if (!cached || planRemoval(cached) === "none") return;
      // Read from the API server: deletion is irreversible, and the cache may miss a change of the
      // reclaim policy.
      const volume = await client.get(PersistentVolumes, name).catch(ignoreNotFound);
      const removal = volume ? planRemoval(volume) : "none";
      if (removal === "none" || !volume?.spec.csi) return;
      if (removal === "remove-finalizer") return removeFinalizer(volume);
      try {
        await cloud.delete("volumes", volume.spec.csi.volumeHandle);
      } catch (error) {
        recorder.event(volume, "Warning", "VolumeFailedDelete", (error as Error).message);
        throw error;
      }
      await removeFinalizer(volume);
      await tolerateNotFound(
        client.delete(PersistentVolumes, name, { preconditions: { uid: volume.metadata.uid } }),
      );
    },
  });
  controller.watch(volumes, selfKey);
  return controller;
}
