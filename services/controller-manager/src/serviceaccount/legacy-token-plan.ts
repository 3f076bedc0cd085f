import { INVALID_SINCE, LAST_USED, type Secret, type ServiceAccount } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";

const TYPE = "kubernetes.io/service-account-token";
const DAY_MS = 24 * 3600_000;

export const formatDay = (timeMs: number): string => rfc3339(timeMs).slice(0, 10);

/** Returns whether the text is a day such as "2026-02-28". */
export function isDay(text: string | undefined): text is string {
  if (text === undefined || !/^\d{4}-\d{2}-\d{2}$/.test(text)) return false;
  const timeMs = Date.parse(text);
  return !Number.isNaN(timeMs) && formatDay(timeMs) === text;
}

interface PlanInputs {
  nowMs: number;
  /**
   * How long a token may be unused before it is invalidated, and then how long until it is deleted.
   */
  periodMs: number;
  /** The day since which the API servers record uses. */
  trackedSince: string;
  findAccount(secret: Secret): ServiceAccount | undefined;
  isMounted(secret: Secret): boolean;
}

/**
 * Decides which auto-generated legacy service account tokens to clean up (KEP-2799). A token that
 * has been unused for the whole period is first invalidated, which an administrator can undo by
 * removing the label, and deleted after another period. Manually created tokens are kept.
 */
export function planLegacyTokens(
  secrets: readonly Secret[],
  inputs: PlanInputs,
): { invalidate: Secret[]; remove: Secret[] } {
  const { nowMs, periodMs, trackedSince, findAccount, isMounted } = inputs;
  const plan = { invalidate: [] as Secret[], remove: [] as Secret[] };
  // Uses on the first day may have been missed.
  if (nowMs < Date.parse(trackedSince) + DAY_MS + periodMs) return plan;

  const limitMs = nowMs - periodMs;
  for (const secret of secrets) {
    const { metadata } = secret;
    const { [LAST_USED]: lastUsed, [INVALID_SINCE]: invalidSince } = metadata.labels ?? {};

    if (
      secret.type !== TYPE ||
      metadata.deletionTimestamp ||
      Date.parse(metadata.creationTimestamp ?? "") >= limitMs
    ) {
      continue;
    }
    // If the label is malformed, it is unknown whether the token is in use.
    if (lastUsed !== undefined && (!isDay(lastUsed) || lastUsed >= formatDay(limitMs))) continue;
    if (
      !findAccount(secret)?.secrets?.some(({ name }) => name === metadata.name) ||
      isMounted(secret)
    ) {
      continue;
    }

    if (!isDay(invalidSince)) {
      plan.invalidate.push(secret);
    } else if (invalidSince < formatDay(limitMs)) {
      plan.remove.push(secret);
    }
  }

  return plan;
}
