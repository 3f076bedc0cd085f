import type { TargetCluster } from "@flotilla/federation-api";

export interface Weight {
  name: string;
  weight: number;
}

/**
 * Divides replicas in proportion to weights, using the Webster (Sainte-Laguë) apportionment method.
 * Each replica goes to the cluster with the highest quotient weight / (2 * replicas so far + 1).
 * Example for 5 replicas and weights of 2 and 1: the quotients of the first cluster are 2, 0.67,
 * 0.4, and the quotients of the second are 1, 0.33. So the clusters get 3 and 2. Ties go to the
 * cluster with fewer replicas, then by name.
 */
export function divideByWeight(replicas: number, weights: readonly Weight[]): TargetCluster[] {
  const positive = weights.filter(({ weight }) => weight > 0);
  if (positive.length === 0) return [];
  const total = positive.reduce((sum, { weight }) => sum + weight, 0);
  // Rounding moves each share by at most half a replica, so every cluster is certain to get this
  // many. At most three replicas per cluster are left for the loop.
  const certain = (weight: number) =>
    Math.max(0, Math.floor(((replicas - positive.length) * weight) / total) - 1);
  const shares = positive.map((one) => ({ ...one, replicas: certain(one.weight) }));
  const assigned = shares.reduce((sum, share) => sum + share.replicas, 0);
  const quotient = (share: { weight: number; replicas: number }) =>
    share.weight / (2 * share.replicas + 1);
  for (let left = replicas - assigned; left > 0; left--) {
    const next = shares.reduce((best, share) => {
      const difference = quotient(share) - quotient(best) || best.replicas - share.replicas;
      return difference > 0 || (difference === 0 && share.name < best.name) ? share : best;
    });
    next.replicas++;
  }
  return shares.map((share) => ({ name: share.name, replicas: share.replicas }));
}
