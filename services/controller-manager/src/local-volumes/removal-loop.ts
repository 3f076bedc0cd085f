import {
  ignoreNotFound,
  isAlreadyExists,
  type Node,
  Nodes,
  type PersistentVolume,
  PersistentVolumes,
  type Pod,
  Pods,
  type Stored,
} from "@flotilla/api";
import type { ApiClient, EventRecorder, Informer } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { tolerateNotFound, tolerateNotFoundOrConflict } from "../shared/tolerate-errors.ts";
import { FINALIZER } from "./provision.ts";
import { HELPER_NAMESPACE, helperName, isOwnHelper, planRemoval, type Removal } from "./removal.ts";

interface Deps {
  recorder: EventRecorder;
  volumes: Informer<PersistentVolume>;
  nodes: Informer<Node>;
}

/**
 * Deletes the directories of volumes whose claim has been deleted, each with a helper pod on its
 * node.
 */
export function startRemoval(
  context: Needs<"client" | "informers">,
  { recorder, volumes, nodes }: Deps,
): void {
  const { client, informers } = context;
  const pods = informers.informer(Pods);

  const loop = startReconciler(context, [volumes, nodes, pods], {
    name: "local_volume_remove",
    reconcile: async (name) => {
      const volume = volumes.lister.get(name);
      const named = pods.lister.get(helperName(name), HELPER_NAMESPACE);
      const helper = named && isOwnHelper(named) ? named : undefined;
      if (!volume) {
        if (helper) await removeHelper(client, helper);
        return;
      }
      const { kind } = planRemoval(volume, helper, nodes.lister.list());
      if (kind === "none" || kind === "wait") return;
      // This deletes data permanently. Our cache may be stale: the reclaim policy may have changed,
      // or the volume's node may be new.
      const live = await client.get(PersistentVolumes, name).catch(ignoreNotFound);
      if (live?.metadata.uid !== volume.metadata.uid) return;
      await executeStep(
        { client, recorder },
        live,
        helper,
        planRemoval(live, helper, (await client.list(Nodes)).items),
      );
    },
  });

  loop.watch(volumes, selfKey);
  const prefix = helperName("");
  const isHelper = ({ metadata }: Stored<Pod>) =>
    metadata.namespace === HELPER_NAMESPACE && metadata.name.startsWith(prefix);
  loop.watch(pods, (pod) => (isHelper(pod) ? pod.metadata.name.slice(prefix.length) : undefined));
}

async function executeStep(
  { client, recorder }: { client: ApiClient; recorder: EventRecorder },
  volume: Stored<PersistentVolume>,
  helper: Stored<Pod> | undefined,
  step: Removal,
): Promise<void> {
  const { name, uid } = volume.metadata;
  switch (step.kind) {
    case "remove-finalizer":
      return removeFinalizer(client, volume);
    case "start-helper":
      await client.create(Pods, step.pod).catch((error) => {
        if (!isAlreadyExists(error)) throw error;
      });
      return;
    case "failed":
      recorder.event(volume, "Warning", "VolumeFailedDelete", step.why);
      if (helper) await removeHelper(client, helper);
      throw new Error(step.why); // the reconciler retries after a delay
    case "delete-volume":
      await removeFinalizer(client, volume);
      // The helper pod is removed after the volume's object has been deleted.
      await tolerateNotFound(client.delete(PersistentVolumes, name, { preconditions: { uid } }));
  }
}

const removeHelper = (
  client: ApiClient,
  { metadata: { name, namespace, uid } }: Stored<Pod>,
): Promise<void> =>
  tolerateNotFoundOrConflict(
    client.delete(Pods, name, { namespace, gracePeriodSeconds: 0, preconditions: { uid } }),
  );

async function removeFinalizer(client: ApiClient, volume: PersistentVolume): Promise<void> {
  const finalizers = (volume.metadata.finalizers ?? []).filter((one) => one !== FINALIZER);
  if (finalizers.length === volume.metadata.finalizers?.length) return;
  await tolerateNotFound(
    client.update(PersistentVolumes, { ...volume, metadata: { ...volume.metadata, finalizers } }),
  );
}
