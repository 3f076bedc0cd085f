import {
  ignoreNotFound,
  isAlreadyExists,
  Nodes,
  type Stored,
  type VolumeAttachment,
  VolumeAttachments,
} from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { type Needs, startReconciler } from "../context.ts";
import { cooldownForMs } from "../shared/cooldown.ts";
import { normal, type PendingEvent, record, warning } from "../shared/events.ts";
import { tolerateNotFound } from "../shared/tolerate-errors.ts";
import { OverdueAttachments } from "./overdue.ts";
import {
  type AttachAction,
  type ClusterView,
  desiredStateOfWorld,
  isMountedByNode,
  planAttachments,
  planNodeStatuses,
  type VolumeToAttach,
} from "./plan.ts";
import { AttachmentSources } from "./sources.ts";

const ALL = "all";
/** Resync interval for Multi-Attach conflicts and for volumes that a node has not unmounted yet. */
const RESYNC_MS = 15_000;

/**
 * Creates VolumeAttachments, with which storage drivers attach volumes to the nodes whose pods need
 * them, and deletes them afterwards.
 */
export function startAttachDetachController(
  context: Needs<"client" | "informers" | "recorder">,
): void {
  const { client } = context;
  const recorder = context.recorder("attachdetach-controller");
  const sources = new AttachmentSources(context);
  const overdue = new OverdueAttachments(context.clock);
  const recordOnPods = ({ pods }: VolumeToAttach, event: PendingEvent) => {
    for (const pod of pods) record(recorder, pod, [event]);
  };

  const controller = startReconciler(context, sources.informers, {
    name: "attach_detach",
    reconcile: async () => {
      if (!sources.isUsed()) return;

      const view = sources.view();
      const needed = desiredStateOfWorld(view);
      sources.noteUnneeded(view, needed);
      const actions = planAttachments(view, needed, (name) => sources.unneededForMs(name));

      for (const [node, names] of planNodeStatuses(view, actions)) {
        const volumesAttached = names.map((name) => ({ name, devicePath: "" }));
        await tolerateNotFound(
          client.patch(
            Nodes,
            node,
            { type: "merge", body: { status: { volumesAttached } } },
            { subresource: "status" },
          ),
        );
      }

      for (const action of actions) await execute(action, view);

      for (const desired of overdue.find(view, needed)) {
        const { volume, driver, handle } = desired;
        recordOnPods(
          desired,
          failed(
            volume,
            `timed out waiting for external-attacher of ${driver} CSI driver to attach volume ${handle}`,
          ),
        );
      }

      const isWaiting =
        sources.hasUnneeded || overdue.isWaiting || actions.some(({ kind }) => kind !== "detach");
      return {
        requeueAfterMs: isWaiting ? RESYNC_MS : undefined,
        cooldownMs: cooldownForMs(view.pods.length),
      };
    },
  });

  async function execute(action: AttachAction, view: ClusterView): Promise<void> {
    if (action.kind === "detach") return detach(client, sources, view, action.attachment);
    if (action.kind === "wait") return;
    const { desired } = action;
    const { driver, node, volume } = desired;
    if (action.kind === "multi-attach") {
      return recordOnPods(desired, warning("FailedAttachVolume", action.message));
    }
    if (action.kind === "no-driver") {
      return recordOnPods(
        desired,
        failed(volume, `CSINode ${node} does not contain driver ${driver}`),
      );
    }
    sources.expectations.expectCreations(volume, 1);
    await client.create(VolumeAttachments, action.attachment).catch((error) => {
      sources.expectations.creationObserved(volume);
      if (!isAlreadyExists(error)) throw error;
    });
  }

  for (const source of sources.informers) controller.watch(source, () => ALL);
  sources.attachments.subscribe({
    update(attachment, old) {
      const event = describeChange(attachment, old);
      const desired = event && desiredStateOfWorld(sources.view()).get(attachment.metadata.name);
      if (desired) recordOnPods(desired, event(desired.volume));
    },
  });
}

/**
 * Deletes an attachment unless its node has mounted the volume. The node is read from the server,
 * because the cache may be stale.
 */
async function detach(
  client: ApiClient,
  sources: AttachmentSources,
  view: ClusterView,
  attachment: Stored<VolumeAttachment>,
): Promise<void> {
  const name = attachment.metadata.name;
  const node = await client.get(Nodes, attachment.spec.nodeName).catch(ignoreNotFound);
  if (
    node &&
    isMountedByNode(attachment, { ...view, nodes: [node] }, sources.unneededForMs(name))
  ) {
    return;
  }
  await tolerateNotFound(
    client.delete(VolumeAttachments, name, { preconditions: { uid: attachment.metadata.uid } }),
  );
}

const failed = (volume: string, why: string): PendingEvent =>
  warning("FailedAttachVolume", `AttachVolume.Attach failed for volume "${volume}" : ${why}`);

/**
 * If the attachment's status has changed, returns the event for the waiting pods as a function of
 * the volume's name.
 */
function describeChange(
  { status }: VolumeAttachment,
  old: VolumeAttachment,
): ((volume: string) => PendingEvent) | undefined {
  const failure = status?.attachError?.message;
  if (status?.attached && !old.status?.attached) {
    return (volume) =>
      normal("SuccessfulAttachVolume", `AttachVolume.Attach succeeded for volume "${volume}" `);
  }
  return failure && failure !== old.status?.attachError?.message
    ? (volume) => failed(volume, failure)
    : undefined;
}
