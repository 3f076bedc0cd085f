import type { Deployment } from "@flotilla/api";

/**
 * Annotation of a Deployment that only runs while an Ingress or a Gateway needs it. Its value is
 * the number of replicas while in use. A Deployment without this annotation is ignored.
 */
export const REPLICAS_IN_USE = "flotilla.dev/replicas-in-use";
/**
 * How long the Deployment keeps running after the last object has been deleted, because manifests
 * are often deleted and reapplied.
 */
export const LINGER_MS = 60_000;

export type ActivationStep =
  { kind: "none" } | { kind: "wait"; restMs: number } | { kind: "scale"; replicas: number };

/**
 * Decides whether to scale the Deployment up or down.
 * @param unusedMs for how long nothing has needed the Deployment; undefined if something does
 */
export function planActivation(
  { metadata, spec }: Deployment,
  unusedMs: number | undefined,
): ActivationStep {
  const inUse = Number(metadata.annotations?.[REPLICAS_IN_USE]);
  if (!Number.isInteger(inUse) || inUse < 1) return { kind: "none" };
  const replicas = spec?.replicas ?? 1;
  if (unusedMs === undefined) {
    return replicas === 0 ? { kind: "scale", replicas: inUse } : { kind: "none" };
  }
  if (replicas === 0) return { kind: "none" };
  return unusedMs < LINGER_MS
    ? { kind: "wait", restMs: LINGER_MS - unusedMs }
    : { kind: "scale", replicas: 0 };
}
