// Removes workers with their files:
//
//   gate ─► cordon ─► drain ─► shut down ─► save again ─► delete the objects ─► commit ─► erase
//
// The gate comes first, because the drain erases emptyDirs. Pods write to their claims until they
// have terminated, so the nodes' files are saved again when they are off. Until the commit, the
// nodes keep their files, and `flotilla start` brings them back and uncordons them. After it, they
// never start again, and the next flotillad erases what is left.

import {
  isNotFound,
  type PersistentVolume,
  PersistentVolumes,
  PROVISIONED_BY,
} from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { NodeSpec } from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import { PowerRequest_Action } from "@flotilla/rpc/node";
import { createRemovalCordon } from "../../faults/index.ts";
import type { Loss, Permit } from "../../gate/index.ts";
import { drain, removeNode, requireDrainable } from "../../nodes/index.ts";
import { listUnpinnedVolumesOn, listVolumesOn } from "../../snapshots/index.ts";
import type { Command, Context } from "../context.ts";
import { finishPending } from "../pending.ts";

/** A node that is about to be removed. */
interface Leaving {
  node: NodeSpec;
  /** The bound volumes that are tied to the node, and whose data is erased with it. */
  volumes: PersistentVolume[];
  /** The bound volumes that aren't tied to a node, but have files on this one. */
  unpinnedVolumes: PersistentVolume[];
}

/**
 * Drains workers, and removes them from the API and from the host. The API must be available,
 * unless kubeadm is in charge of it.
 * @throws DataLossError, or Error if a node can't be drained. No node is removed in these cases
 */
export async function drainAndRemoveNodes(
  context: Context,
  names: readonly string[],
  command: Command,
): Promise<void> {
  const { cluster } = context;
  const { steps, gate, canceled } = command;
  // `kubeadm reset` has already taken these nodes out of the cluster.
  if (cluster.spec.blank) return removeNodes(context, names, command);

  const client = cluster.apiClient();
  const running = names.filter((name) => !cluster.state.down.includes(name));
  for (const name of running) await requireDrainable(client, name, "removed");

  const losses = (await listLeaving(context, names)).map(toLoss);
  const permit = await gate.pass(losses, { signal: canceled });

  const cordons = running.map((node) => createRemovalCordon(client, node));
  try {
    // Otherwise the pods of one node could move to the next, and get new claims there.
    for (const cordon of cordons) await cordon.apply();
    await drainAll(context, running, permit, command);
    await shutDownAndSave(context, names, command);
  } catch (error) {
    await Promise.allSettled(cordons.map((cordon) => cordon.heal()));
    throw error;
  }

  for (const each of await listLeaving(context, names)) {
    await deleteObjects(client, each, permit, steps);
  }
  cluster.commit({ kind: "remove-nodes", nodes: [...names] }, permit);
  await finishPending(context, { steps });
}

/**
 * Removes workers from the host. Their pods aren't drained, and their Node objects stay.
 * @throws DataLossError
 */
export async function removeNodes(
  context: Context,
  names: readonly string[],
  command: Command,
): Promise<void> {
  const { steps, gate, canceled } = command;
  const losses = names.map((node): Loss => ({ kind: "node", node }));
  const permit = await gate.pass(losses, { signal: canceled });

  await shutDownAndSave(context, names, command);
  context.cluster.commit({ kind: "remove-nodes", nodes: [...names] }, permit);
  await finishPending(context, { steps });
}

async function listLeaving(
  { cluster, deps }: Context,
  names: readonly string[],
): Promise<Leaving[]> {
  // The volumes of a node in a container outlive it.
  const keepsVolumes = !deps.driver.capabilities.managesNodes;
  const volumes = keepsVolumes ? [] : (await cluster.apiClient().list(PersistentVolumes)).items;
  return names.map((name) => {
    const { node } = cluster.requireNode(name).context;
    const { root } = cluster.layout.node(name);
    return {
      node,
      volumes: listVolumesOn(node, volumes),
      unpinnedVolumes: listUnpinnedVolumesOn(node, root, volumes),
    };
  });
}

const formatClaim = ({ spec }: PersistentVolume): string =>
  `${spec?.claimRef?.namespace}/${spec?.claimRef?.name}`;

function toLoss({ node, volumes, unpinnedVolumes }: Leaving): Loss {
  const claims = [...volumes, ...unpinnedVolumes].map(formatClaim);
  return { kind: "node", node: node.name, claims };
}

async function drainAll(
  { cluster, deps: { clock } }: Context,
  names: readonly string[],
  permit: Permit,
  { steps, timeoutMs, canceled }: Command,
): Promise<void> {
  const deadlineMs = clock.monotonic() + timeoutMs;
  for (const node of names) {
    canceled.throwIfAborted();
    await steps.step("drain", `Draining ${node}`, () =>
      drain(cluster.apiClient(), clock, { node, deadlineMs, purpose: "removed", permit }),
    );
  }
  canceled.throwIfAborted();
}

/**
 * Powers the nodes off, and updates the undo snapshot with their files. If that fails, the nodes
 * that were running start again.
 */
async function shutDownAndSave(
  { cluster, resumeLater }: Context,
  names: readonly string[],
  { gate }: Command,
): Promise<void> {
  const running = names.filter((name) => !cluster.state.down.includes(name));
  // A power failure would discard the writes that pods haven't synced.
  const { SHUT_DOWN, CUT } = PowerRequest_Action;
  const action = gate.snapshots.length > 0 ? SHUT_DOWN : CUT;

  try {
    for (const name of names) {
      cluster.setDown(name, true);
      await cluster.requireNode(name).powerOff(action);
    }
    await gate.update(names);
  } catch (error) {
    for (const name of running) cluster.setDown(name, false);
    resumeLater();
    throw error;
  }
}

/**
 * Deletes a node's Node object, and the volumes that were dynamically provisioned on
 * it. Their claims become Lost. If they stayed Bound, a later node with the same name would give
 * their pods empty directories.
 */
async function deleteObjects(
  client: ApiClient,
  { node, volumes, unpinnedVolumes }: Leaving,
  permit: Permit,
  steps: Steps,
): Promise<void> {
  permit.require({ kind: "node", node: node.name });
  await removeNode(client, node.name);

  const provisioned = volumes.filter(({ metadata }) => metadata.annotations?.[PROVISIONED_BY]);
  for (const volume of provisioned) {
    const { name = "" } = volume.metadata;
    try {
      await client.delete(PersistentVolumes, name);
      // A finalizer would keep the volume for as long as its claim exists.
      const body = { metadata: { finalizers: null } };
      await client.patch(PersistentVolumes, name, { type: "merge", body });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    steps.info(
      `The claim ${formatClaim(volume)} loses its volume on ${node.name}. Its pods stay Pending until you delete the claim`,
    );
  }

  const kept = [...volumes, ...unpinnedVolumes].filter((volume) => !provisioned.includes(volume));
  for (const volume of kept) {
    steps.info(
      `Warning: the claim ${formatClaim(volume)} stays Bound, but loses the files that it has on ${node.name}`,
    );
  }
}
