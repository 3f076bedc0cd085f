/**
 * Compares versions so that the most stable and newest comes first: v2, v1, v1beta2, v1alpha1
 * (version priority of CRDs).
 */
export function compareVersions(a: string, b: string): number {
  const x = rank(a);
  const y = rank(b);
  return y.stability - x.stability || y.major - x.major || y.minor - x.minor || (a < b ? -1 : 1);
}

function rank(version: string): { stability: number; major: number; minor: number } {
  const match = /^v(\d+)(?:(alpha|beta)(\d+))?$/.exec(version);
  if (!match) return { stability: -1, major: 0, minor: 0 };
  const stability = match[2] === undefined ? 2 : match[2] === "beta" ? 1 : 0;
  return { stability, major: Number(match[1]), minor: Number(match[3] ?? 0) };
}
