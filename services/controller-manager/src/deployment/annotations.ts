import { type Deployment, type ReplicaSet, TRACED_AT, TRACEPARENT } from "@flotilla/api";

export const REVISION = "deployment.kubernetes.io/revision";
const REVISION_HISTORY = "deployment.kubernetes.io/revision-history";
export const DESIRED_REPLICAS = "deployment.kubernetes.io/desired-replicas";
export const MAX_REPLICAS = "deployment.kubernetes.io/max-replicas";
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
const ROLLBACK_TO = "deprecated.deployment.rollback.to";

/**
 * Annotations that belong to a single object and are therefore not copied from a Deployment to its
 * ReplicaSets.
 */
const NOT_COPIED = new Set([
  LAST_APPLIED,
  REVISION,
  REVISION_HISTORY,
  DESIRED_REPLICAS,
  MAX_REPLICAS,
  ROLLBACK_TO,
  TRACEPARENT,
  TRACED_AT,
]);

export type Annotations = Record<string, string>;

const MAX_HISTORY_CHARS = 2_000;
const MAX_INT64 = 2n ** 63n - 1n;

/**
 * Returns the revision as a bigint, since a number would round large int64 values. An invalid value
 * counts as 0.
 */
export function getRevision(object: ReplicaSet | Deployment): bigint {
  const text = object.metadata.annotations?.[REVISION] ?? "";
  const revision = /^\d+$/.test(text) ? BigInt(text) : 0n;
  return revision <= MAX_INT64 ? revision : 0n;
}

export const byRevision = (a: ReplicaSet, b: ReplicaSet): number =>
  Number(getRevision(a) - getRevision(b));

export function numberAnnotation(set: ReplicaSet, name: string): number | undefined {
  const text = set.metadata.annotations?.[name];
  return text !== undefined && /^-?\d+$/.test(text) ? Number(text) : undefined;
}

/**
 * Returns the annotations for the ReplicaSet of the current template: the annotations that it
 * already has, the Deployment's annotations, and the new revision.
 */
export function newSetAnnotations(
  deployment: Deployment,
  set: ReplicaSet | undefined,
  revision: bigint,
): Annotations {
  const out: Annotations = { ...set?.metadata.annotations };
  for (const [name, value] of Object.entries(deployment.metadata.annotations ?? {})) {
    if (!NOT_COPIED.has(name)) out[name] = value;
  }
  const before = set ? getRevision(set) : 0n;
  if (before >= revision) return out;
  out[REVISION] = String(revision);
  // A ReplicaSet that is used again (rollback) keeps a list of its earlier revisions.
  if (before > 0n) out[REVISION_HISTORY] = withRevision(out[REVISION_HISTORY], before);
  return out;
}

/** Appends a revision to a history, and drops the oldest ones if the text would get too long. */
function withRevision(history: string | undefined, revision: bigint): string {
  const all = history ? `${history},${revision}` : String(revision);
  return all.length <= MAX_HISTORY_CHARS
    ? all
    : all.slice(all.indexOf(",", all.length - MAX_HISTORY_CHARS - 1) + 1);
}
