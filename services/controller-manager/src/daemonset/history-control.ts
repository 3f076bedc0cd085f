import {
  type ControllerRevision,
  ControllerRevisions,
  type DaemonSet,
  DaemonSets,
  type Pod,
  type Stored,
} from "@flotilla/api";
import type { Informer } from "@flotilla/client";
import type { Needs } from "../context.ts";
import { controllerIndex } from "../shared/indexes.ts";
import { createRevision, deleteRevisions, ownedRevisions } from "../shared/revisions.ts";
import { alikeHashes, getHashLabel, planHistory } from "./history.ts";
import type { DaemonSetView } from "./plan.ts";

export interface HistoryControl {
  /** This informer must have synced before `sync` is called. */
  revisions: Informer<ControllerRevision>;
  /**
   * Updates the ControllerRevisions.
   * @returns the values of the hash label for pods of the current template
   */
  sync(set: Stored<DaemonSet>, pods: Pod[]): Promise<Pick<DaemonSetView, "hash" | "alike">>;
}

export function createHistoryControl({
  client,
  informers,
}: Needs<"client" | "informers">): HistoryControl {
  const revisions = informers.informer(ControllerRevisions, { indexers: controllerIndex });
  return {
    revisions,
    async sync(set, pods) {
      const owned = await ownedRevisions(client, revisions, DaemonSets, set);
      const plan = planHistory(set, owned, pods);
      const hashes = { hash: plan.hash, alike: alikeHashes(set, owned, pods) };
      if (set.metadata.deletionTimestamp) return hashes;
      if (plan.update) await client.update(ControllerRevisions, plan.update);
      await deleteRevisions(client, plan.delete);
      if (!plan.create) return hashes;
      const created = await createRevision(client, plan.create);
      if (created) return { ...hashes, hash: getHashLabel(created) ?? plan.hash };
      // Two different templates have the same hash. The increased collisionCount changes the next
      // hash.
      const collisionCount = (set.status?.collisionCount ?? 0) + 1;
      await client.updateStatus(DaemonSets, { ...set, status: { ...set.status!, collisionCount } });
      throw new Error(
        `hash collision of DaemonSet "${set.metadata.name}": trying again with collisionCount ${collisionCount}`,
      );
    },
  };
}
