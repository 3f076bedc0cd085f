import {
  type ControllerRevision,
  ControllerRevisions,
  type StatefulSet,
  StatefulSets,
  type Stored,
} from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import {
  createRevision,
  deleteRevisions,
  getTemplate,
  holdsTemplate,
  newRevision,
  nextRevision,
  revisionData,
  revisionHash,
} from "../shared/revisions.ts";
import type { Revision } from "./plan.ts";

const HASH_LABEL = "controller.kubernetes.io/hash";
const LIMIT = 10;

export interface SetRevisions {
  current: Revision;
  update: Revision;
  /** Increases if two templates have the same hash. */
  collisionCount: number;
}

const asRevision = (r: Stored<ControllerRevision>): Revision => ({
  name: r.metadata.name,
  template: getTemplate(r)!,
});

/**
 * Finds the revision of the current template, or creates it.
 * @param revisions the StatefulSet's own revisions, oldest first
 */
export async function findRevisions(
  client: ApiClient,
  set: Stored<StatefulSet>,
  revisions: Stored<ControllerRevision>[],
): Promise<SetRevisions> {
  let collisionCount = set.status?.collisionCount ?? 0;
  const { template } = set.spec;
  const next = nextRevision(revisions);
  const same = revisions.findLast((r) => holdsTemplate(r, template));
  let update: Stored<ControllerRevision> | undefined = same;
  if (same && same !== revisions.at(-1)) {
    // An old template is used again, so its revision becomes the newest.
    update = await client.update(ControllerRevisions, { ...same, revision: next });
  }
  while (!update) {
    const data = revisionData(template);
    const hash = revisionHash(data, collisionCount);
    update = await createRevision(
      client,
      newRevision(StatefulSets, set, { data, revision: next, hash, hashLabel: HASH_LABEL }),
    );
    if (!update) collisionCount++;
  }
  const current = revisions.find((r) => r.metadata.name === set.status?.currentRevision) ?? update;
  return { current: asRevision(current), update: asRevision(update), collisionCount };
}

/**
 * Deletes the oldest revisions beyond revisionHistoryLimit, except those in `live`. A negative
 * limit keeps all.
 */
export async function truncateHistory(
  client: ApiClient,
  set: StatefulSet,
  revisions: Stored<ControllerRevision>[],
  live: Set<string>,
): Promise<void> {
  const limit = set.spec?.revisionHistoryLimit ?? LIMIT;
  const unused = revisions.filter((r) => !live.has(r.metadata.name));
  if (limit >= 0 && unused.length > limit) {
    await deleteRevisions(client, unused.slice(0, unused.length - limit));
  }
}
