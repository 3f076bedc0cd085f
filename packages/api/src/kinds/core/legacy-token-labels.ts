/**
 * Labels on Secrets that hold a legacy, non-expiring service account token (KEP-2799). Their values
 * are dates, such as "2026-02-28".
 */

/** The date on which a client last used the token. Set by the API server. */
export const LAST_USED = "kubernetes.io/legacy-token-last-used";
/**
 * The date since which the API server rejects the token because it was unused for too long. Set by
 * the controller manager.
 */
export const INVALID_SINCE = "kubernetes.io/legacy-token-invalid-since";
