/**
 * Old API versions had a field that requested a rollback. In apps/v1 an annotation holds its
 * revision.
 */
import { annotatedNumber, dropAnnotations } from "../../../meta/annotations.ts";
import type { Deployment } from "../types.ts";

export const ROLLBACK_TO = "deprecated.deployment.rollback.to";

/**
 * Normalizes the revision, and removes an empty annotation.
 * @throws ApiError BadRequest if the revision isn't a number
 */
export function normalizeRollback({ metadata }: Deployment): void {
  const text = metadata.annotations?.[ROLLBACK_TO];
  if (text === undefined) return;
  if (text === "") return dropAnnotations(metadata, [ROLLBACK_TO]);
  const revision = annotatedNumber(
    text,
    "Deployment",
    `failed to parse annotation[${ROLLBACK_TO}]=${text} as int64: `,
  );
  metadata.annotations = { ...metadata.annotations, [ROLLBACK_TO]: String(revision) };
}
