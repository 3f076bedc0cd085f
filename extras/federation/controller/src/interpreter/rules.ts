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
  /** Whether the cluster has noticed the newest generation of the object in the federation. */
  isCurrent: boolean;
}

/** What the federation must know about a kind, apart from its name. Karmada calls this a resource interpreter. */
export interface KindRules {
  apiVersion: string;
  kind: string;
  /** The number of pods for which the object asks. Only kinds with this rule can be divided among clusters. */
  replicas?(object: AnyObject): number;
  podSpec?(object: AnyObject): PodSpec | undefined;
  /** Changes the object to one that asks for this number of pods. */
  setReplicas?(object: AnyObject, replicas: number): void;
  health?(object: AnyObject): Health;
  /** Returns the status of the object in the federation. Without this rule, only the ResourceBinding shows it. */
  aggregate?(object: AnyObject, members: readonly MemberStatus[]): Record<string, unknown>;
}

/** Adds up counts. A count is left out if no cluster has it, as in the status of a single cluster. */
export function sumOf(members: readonly MemberStatus[], names: readonly string[]): Record<string, number> {
  return Object.fromEntries(
    names.flatMap((name) => {
      const counts = members.flatMap(({ status }) => (typeof status[name] === "number" ? [status[name] as number] : []));
      return counts.length > 0 ? [[name, counts.reduce((a, b) => a + b, 0)]] : [];
    }),
  );
}

/** The generation that all clusters have noticed. It tells `kubectl rollout status` that the counts belong to the newest spec. */
export const observedGeneration = ({ metadata, status }: AnyObject, members: readonly MemberStatus[]): Record<string, unknown> => {
  const generation = members.every(({ isCurrent }) => isCurrent) ? metadata.generation : status?.observedGeneration;
  return generation === undefined ? {} : { observedGeneration: generation };
};

export const healthy = (isHealthy: boolean): Health => (isHealthy ? "Healthy" : "Unhealthy");
