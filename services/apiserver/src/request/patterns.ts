/** Patterns that rules of roles, audit policies, webhooks and flow schemas have in common. */

/** Returns whether the list has the value, or "*" for all values. */
export const has = (values: readonly string[] | undefined, requested: string): boolean =>
  values !== undefined && (values.includes("*") || values.includes(requested));

/**
 * Returns whether a pattern for paths matches: "*", "/healthz", or "/apis/*" for everything that
 * begins with "/apis/".
 */
export function pathMatches(pattern: string, path: string): boolean {
  return (
    pattern === "*" ||
    pattern === path ||
    (pattern.endsWith("*") && path.startsWith(pattern.replace(/(?<!\*)\*+$/, "")))
  );
}
