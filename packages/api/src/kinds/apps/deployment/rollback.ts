/** Old versions of the API had a field that asked for a rollback. In apps/v1 an annotation holds its revision. */
import { annotatedNumber, dropAnnotations } from "../../../meta/annotations.ts";
import type { Deployment } from "../types.ts";

export const ROLLBACK_TO = "deprecated.deployment.rollback.to";

/**
 * Writes the revision in its usual form, and removes an empty annotation.
 * @throws ApiError BadRequest if the revision is no number
 */
export function normalizeRollback({ metadata }: Deployment): void {
  const text = metadata.annotations?.[ROLLBACK_TO];
  if (text === undefined) return;
  if (text === "") return dropAnnotations(metadata, [ROLLBACK_TO]);
  const revision = annotatedNumber(text, "Deployment", `failed to parse annotation[${ROLLBACK_TO}]=${text} as int64: `);
  metadata.annotations = { ...metadata.annotations, [ROLLBACK_TO]: String(revision) };
}
