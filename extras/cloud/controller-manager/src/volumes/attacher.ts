import {
  Nodes,
  PersistentVolumes,
  type Stored,
  type VolumeAttachment,
  VolumeAttachments,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { DISK_DRIVER, parseInstanceId } from "@flotilla/cloud-api";
import { Reconciler, selfKey } from "@flotilla/controller";
import type { CloudContext } from "../context.ts";
import { tolerateNotFound } from "../tolerate-not-found.ts";

/** Blocks the deletion of a VolumeAttachment until its disk is detached. */
const FINALIZER = `external-attacher/${DISK_DRIVER.replaceAll(".", "-")}`;
/** How often a detaching disk is polled. */
const DETACH_POLL_INTERVAL_MS = 2_000;

/**
 * Attaches disks of the cloud to the instances whose nodes have a VolumeAttachment for them, and
 * detaches them afterwards.
 */
export function startDiskAttacher(context: CloudContext): Reconciler {
  const { informers } = context;
  const attachments = informers.informer(VolumeAttachments);
  const volumes = informers.informer(PersistentVolumes);
  const nodes = informers.informer(Nodes);
  const disks = new DiskAttacher(context);

  const controller = new Reconciler(context, {
    name: "cloud_disk_attach",
    reads: [attachments, volumes, nodes],
    reconcile: async (name) => {
      const attachment = attachments.lister.get(name);
      if (attachment?.spec?.attacher !== DISK_DRIVER) return undefined;
      const disk = volumes.lister.get(attachment.spec.source?.persistentVolumeName ?? "")?.spec?.csi
        ?.volumeHandle;
      if (!disk) {
        throw new Error(`the volume ${attachment.spec.source?.persistentVolumeName} doesn't exist`);
      }
      if (attachment.metadata.deletionTimestamp) return disks.detach(attachment, disk);
      const instance = parseInstanceId(
        nodes.lister.get(attachment.spec.nodeName)?.spec?.providerID,
      );
      if (!attachment.status?.attached) await disks.attach(attachment, disk, instance);
      return undefined;
    },
  });
  controller.watch(attachments, selfKey);
  return controller;
}

/** Calls the cloud API and records the result in the VolumeAttachment's status. */
class DiskAttacher {
  private readonly deps: Pick<CloudContext, "client" | "clock" | "cloud">;

  constructor(deps: DiskAttacher["deps"]) {
    this.deps = deps;
  }

  /**
   * Attaches a disk to a node's instance.
   * @param instance undefined if the node is not a cloud instance
   */
  async attach(
    attachment: Stored<VolumeAttachment>,
    disk: string,
    instance: string | undefined,
  ): Promise<void> {
    const finalizers = attachment.metadata.finalizers ?? [];
    if (!finalizers.includes(FINALIZER)) {
      await this.setFinalizers(attachment, [...finalizers, FINALIZER]);
    }
    try {
      if (!instance) {
        throw new Error(`the node ${attachment.spec.nodeName} is not an instance of this cloud`);
      }
      await this.deps.cloud.act("volumes", disk, "attach", { instance });
    } catch (error) {
      await this.setStatus(attachment, { attached: false, attachError: this.volumeError(error) });
      throw error;
    }
    await this.setStatus(attachment, {
      attached: true,
      attachError: null,
      attachmentMetadata: { instance },
    });
  }

  async detach(
    attachment: Stored<VolumeAttachment>,
    disk: string,
  ): Promise<{ requeueAfterMs: number } | undefined> {
    const finalizers = attachment.metadata.finalizers ?? [];
    if (!finalizers.includes(FINALIZER)) return undefined;

    try {
      const found = await this.deps.cloud.find("volumes", disk);
      // The node may have been deleted, and the disk attached to another instance since.
      const isAttachedToNode =
        found?.instance !== undefined &&
        found.instance === attachment.status?.attachmentMetadata?.["instance"];
      const after = isAttachedToNode
        ? await this.deps.cloud.act("volumes", disk, "detach")
        : undefined;
      if (after && after.state !== "available") {
        const message = `the volume ${disk} is still ${after.state} from ${after.instance}`;
        const isKnown = attachment.status?.detachError?.message === message;
        if (!isKnown) {
          await this.setStatus(attachment, { detachError: this.volumeError(new Error(message)) });
        }
        return { requeueAfterMs: DETACH_POLL_INTERVAL_MS };
      }
    } catch (error) {
      await this.setStatus(attachment, { detachError: this.volumeError(error) });
      throw error;
    }

    const others = finalizers.filter((one) => one !== FINALIZER);
    await tolerateNotFound(this.setFinalizers(attachment, others));
    return undefined;
  }

  private volumeError(error: unknown): { time: string; message: string } {
    return { time: rfc3339(this.deps.clock.now()), message: (error as Error).message };
  }

  private setFinalizers(
    { metadata }: Stored<VolumeAttachment>,
    finalizers: string[],
  ): Promise<VolumeAttachment> {
    const body = { metadata: { finalizers, resourceVersion: metadata.resourceVersion } };
    return this.deps.client.patch(VolumeAttachments, metadata.name, { type: "merge", body });
  }

  private setStatus({ metadata }: Stored<VolumeAttachment>, status: object): Promise<void> {
    const patch = { type: "merge", body: { status } } as const;
    return tolerateNotFound(
      this.deps.client.patch(VolumeAttachments, metadata.name, patch, { subresource: "status" }),
    );
  }
}
