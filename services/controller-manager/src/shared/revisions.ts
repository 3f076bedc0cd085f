import {
  type ControllerRevision,
  ControllerRevisions,
  type Int64,
  isAlreadyExists,
  jsonText,
  type KubeObject,
  type LabelSelector,
  type PodTemplateSpec,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import { incrementInt64 } from "@flotilla/base";
import type { ApiClient, Informer } from "@flotilla/client";
import { controllerRef, safeEncode, sameTemplate } from "@flotilla/controller";
import { claim } from "./claim.ts";
import { ownedOrOrphaned } from "./indexes.ts";
import { tolerateNotFoundOrConflict } from "./tolerate-errors.ts";

/**
 * Maximum length of the prefix of a revision's name. Longer names are truncated to leave space for
 * the hash.
 */
const MAX_PREFIX_CHARS = 223;

interface Owner {
  metadata: KubeObject["metadata"];
  spec?: { template?: PodTemplateSpec; selector?: LabelSelector };
}

/** Content of a ControllerRevision: a strategic merge patch that restores the owner's template. */
export interface RevisionData {
  spec: { template: PodTemplateSpec & { $patch: "replace" } };
}

/**
 * Builds the patch with sorted keys, exactly as upstream does. `kubectl rollout undo` compares it
 * with its own patch to detect that nothing would change. Revisions from before Kubernetes 1.34
 * also contain creationTimestamp with the value null, which `holdsTemplate` ignores.
 */
export function revisionData(template: PodTemplateSpec): RevisionData {
  return sorted({
    spec: { template: { ...template, metadata: template.metadata ?? {}, $patch: "replace" } },
  }) as RevisionData;
}

export function getTemplate(revision: ControllerRevision): PodTemplateSpec | undefined {
  const { $patch: _, ...template } =
    (revision.data as RevisionData | undefined)?.spec?.template ?? {};
  return "spec" in template ? (template as PodTemplateSpec) : undefined;
}

export const holdsTemplate = (revision: ControllerRevision, template: PodTemplateSpec): boolean =>
  sameTemplate(getTemplate(revision), template);

/**
 * Hashes the patch and the number of collisions with FNV-1 (32 bits), as upstream does for the
 * names of revisions.
 */
export function revisionHash(data: RevisionData, collisionCount: number): string {
  let hash = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(jsonText(data) + collisionCount)) {
    hash = (Math.imul(hash, 0x01000193) ^ byte) >>> 0;
  }
  return safeEncode(hash);
}

/**
 * Creates a revision like upstream's, with the owner's annotations (where kubectl finds the change
 * cause) and the template's labels.
 */
export function newRevision(
  type: ResourceType,
  owner: Stored<Owner>,
  what: { data: RevisionData; revision: Int64; hash: string; hashLabel: string },
): ControllerRevision {
  const { name, namespace, annotations } = owner.metadata;
  return {
    metadata: {
      name: `${name.slice(0, MAX_PREFIX_CHARS)}-${what.hash}`,
      namespace,
      labels: { ...owner.spec?.template?.metadata?.labels, [what.hashLabel]: what.hash },
      ...(annotations ? { annotations } : {}),
      ownerReferences: [controllerRef(type, owner)],
    },
    data: what.data,
    revision: what.revision,
  } as ControllerRevision;
}

/** Returns the number of the revision that follows the last one of a sorted list. */
export const nextRevision = (inOrder: readonly ControllerRevision[]): Int64 =>
  incrementInt64(inOrder.at(-1)?.revision ?? 0);

export const byRevision = (a: Stored<ControllerRevision>, b: Stored<ControllerRevision>): number =>
  (a.revision < b.revision ? -1 : a.revision > b.revision ? 1 : 0) ||
  (a.metadata.creationTimestamp ?? "").localeCompare(b.metadata.creationTimestamp ?? "") ||
  a.metadata.name.localeCompare(b.metadata.name);

/** Returns the revisions of an owner, oldest first. Matching ones without an owner are adopted. */
export async function ownedRevisions<O extends Owner>(
  client: ApiClient,
  revisions: Informer<ControllerRevision>,
  type: ResourceType<O>,
  owner: Stored<O>,
): Promise<Stored<ControllerRevision>[]> {
  const candidates = ownedOrOrphaned(revisions.lister, owner.metadata);
  const owned = await claim(
    { client },
    type,
    owner,
    owner.spec?.selector,
    ControllerRevisions,
    candidates,
  );
  return owned.sort(byRevision);
}

/**
 * Creates a revision.
 * @returns the revision with this name, or undefined if that contains another template
 */
export async function createRevision(
  client: ApiClient,
  revision: ControllerRevision,
): Promise<Stored<ControllerRevision> | undefined> {
  try {
    return await client.create(ControllerRevisions, revision);
  } catch (error) {
    if (!isAlreadyExists(error)) throw error;
    // Either the revision was created a moment ago and is not in the cache yet, or two templates
    // have the same hash.
    const { name, namespace } = revision.metadata;
    const found = await client.get(ControllerRevisions, name!, { namespace });
    return sameTemplate(getTemplate(found), getTemplate(revision)) ? found : undefined;
  }
}

export async function deleteRevisions(
  client: ApiClient,
  revisions: Stored<ControllerRevision>[],
): Promise<void> {
  for (const { metadata } of revisions) {
    const { name, namespace, uid } = metadata;
    await tolerateNotFoundOrConflict(
      client.delete(ControllerRevisions, name, { namespace, preconditions: { uid } }),
    );
  }
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (value === null || typeof value !== "object") return value;
  const entries = Object.entries(value).filter(([, v]) => v !== undefined);
  return Object.fromEntries(
    entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([k, v]) => [k, sorted(v)]),
  );
}
