import type { KubeObject, PodSpec } from "@flotilla/api";
import type { Health } from "@flotilla/federation-api";

/** An object of any kind. The fields that the rules of its kind read are known to be there. */
export interface AnyObject extends KubeObject {
  // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
  spec?: any;
  // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
  status?: any;
}

/** The status of an object in one cluster. */
export interface MemberStatus {
  cluster: string;
  // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
  status: Record<string, any>;
  /** Whether the cluster has observed the latest generation of the resource template. */
  isCurrent: boolean;
}

/** Kind-specific behavior. Karmada calls this a resource interpreter. */
export interface KindRules {
  apiVersion: string;
  kind: string;
  /** Returns the desired replica count. Only kinds with this rule can be divided among clusters. */
  replicas?(object: AnyObject): number;
  podSpec?(object: AnyObject): PodSpec | undefined;
  /** Sets the replica count in place. */
  setReplicas?(object: AnyObject, replicas: number): void;
  health?(object: AnyObject): Health;
  /**
   * Returns the status of the object in the federation. Without this rule, only the ResourceBinding
   * shows it.
   */
  aggregate?(object: AnyObject, members: readonly MemberStatus[]): Record<string, unknown>;
}

/** Sums status counters. A counter is omitted if no cluster reports it, as in a single cluster. */
export function sumCounters(
  members: readonly MemberStatus[],
  names: readonly string[],
): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const name of names) {
    const counts = members
      .map(({ status }) => status[name])
      .filter((count) => typeof count === "number");
    if (counts.length > 0) sums[name] = counts.reduce((a, b) => a + b, 0);
  }
  return sums;
}

/**
 * Returns the generation that all clusters have observed. `kubectl rollout status` uses it to check
 * that the counts belong to the latest spec.
 */
export const observedGeneration = (
  { metadata, status }: AnyObject,
  members: readonly MemberStatus[],
): Record<string, unknown> => {
  const generation = members.every(({ isCurrent }) => isCurrent)
    ? metadata.generation
    : status?.observedGeneration;
  return generation === undefined ? {} : { observedGeneration: generation };
};

export const healthy = (isHealthy: boolean): Health => (isHealthy ? "Healthy" : "Unhealthy");
