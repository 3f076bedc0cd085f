/** Table cell formatting shared by several kinds. */

export const NONE = "<none>";
export const UNSET = "<unset>";

/** Joins the first few strings and counts the rest, such as "a,b,c + 2 more...". */
export function firstFew(texts: readonly string[], maxShown = 3, separator = ","): string {
  const more = texts.length > maxShown ? ` + ${texts.length - maxShown} more...` : "";
  return texts.slice(0, maxShown).join(separator) + more;
}

/** Shows labels as "a=b,c=d", or as "<none>". */
export function formatLabels(labels: Record<string, string> | undefined): string {
  const pairs = Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`);
  return pairs.sort().join(",") || NONE;
}

/** Returns the IPs or hostnames of a load balancer, sorted and deduplicated. */
export function balancerAddresses(
  ingress: readonly { ip?: string; hostname?: string }[] = [],
): string[] {
  const all = ingress.map(({ ip, hostname }) => ip || hostname || "");
  return [...new Set(all)].filter((text) => text !== "").sort();
}
