import {
  type ControllerRevision,
  type DaemonSet,
  DaemonSets,
  type Pod,
  type Stored,
  semanticEqual,
} from "@flotilla/api";
import {
  byRevision,
  getTemplate,
  holdsTemplate,
  newRevision,
  nextRevision,
  revisionData,
} from "../shared/revisions.ts";
import { computeHash, HASH_LABEL } from "./template.ts";

export interface HistoryPlan {
  /** The value of the hash label for pods of the current template. */
  hash: string;
  create?: ControllerRevision;
  /** The revision of an old template that is current again. It gets the highest number. */
  update?: ControllerRevision;
  /** Revisions beyond revisionHistoryLimit that no pod uses. */
  delete: Stored<ControllerRevision>[];
}

const LIMIT = 10;

export const getHashLabel = (object: {
  metadata: { labels?: Record<string, string> };
}): string | undefined => object.metadata.labels?.[HASH_LABEL];

export function planHistory(
  set: Stored<DaemonSet>,
  revisions: Stored<ControllerRevision>[],
  pods: Pod[],
): HistoryPlan {
  const { template } = set.spec;

  const ordered = [...revisions].sort(byRevision);
  const current = ordered.findLast((r) => holdsTemplate(r, template));
  const old = ordered.filter((r) => r !== current);
  const next = nextRevision(old);

  const running = new Set(pods.map(getHashLabel));
  const surplus = old.length - (set.spec?.revisionHistoryLimit ?? LIMIT);
  const unused = old.filter((r) => !running.has(getHashLabel(r)));

  // The hash is read from the revision, not computed, since another controller may have created the
  // revision.
  const hash = (current && getHashLabel(current)) ?? computeHash(set);
  const plan = { hash, delete: surplus > 0 ? unused.slice(0, surplus) : [] };

  if (!current) {
    return {
      ...plan,
      create: newRevision(DaemonSets, set, {
        data: revisionData(template),
        revision: next,
        hash,
        hashLabel: HASH_LABEL,
      }),
    };
  }
  return current.revision < next ? { ...plan, update: { ...current, revision: next } } : plan;
}

/**
 * Returns the hashes of the pods whose template differs from the current one at most in how
 * quantities are written, such as 1Ki and 1024. These pods are not replaced. Upstream recognizes
 * them by their label pod-template-generation, but that also spares the outdated pods which a new
 * DaemonSet has adopted.
 */
export function alikeHashes(
  set: DaemonSet,
  revisions: ControllerRevision[],
  pods: Pod[],
): Set<string> {
  const running = new Set(pods.map(getHashLabel));
  const isAlike = (revision: ControllerRevision) =>
    semanticEqual("core/v1.PodTemplateSpec", getTemplate(revision), set.spec.template);
  return new Set(
    revisions
      .filter((r) => running.has(getHashLabel(r)) && isAlike(r))
      .map((r) => getHashLabel(r))
      .filter((hash) => hash !== undefined && hash !== null),
  );
}
