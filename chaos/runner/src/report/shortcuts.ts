/** Names the failover shortcuts that were on (docs/guides/failover.md), because recovery times mean little without them. */
export const shortcutsText = (names: readonly string[]): string => names.join(", ") || "none";
