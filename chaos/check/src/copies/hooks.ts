// The hooks of Helm (https://helm.sh/docs/topics/charts_hooks/) and of Argo CD.
import type { KubeObject } from "@flotilla/api";
import type { ReleaseEvent } from "../model/upgrade.ts";

const HELM_HOOK = "helm.sh/hook";
const ARGO_HOOK = "argocd.argoproj.io/hook";

/** Returns the names of the hooks that an object is, such as "pre-upgrade", if it is any. */
export function listHookNames({ metadata: { annotations = {} } }: KubeObject): string[] {
  const names = annotations[ARGO_HOOK] ?? annotations[HELM_HOOK];
  return names?.split(",").map((name) => name.trim()) ?? [];
}

/** Returns whether an object runs pods to completion, if it is a hook. */
export const isRunnable = ({ kind }: KubeObject): boolean => kind === "Job" || kind === "Pod";

/**
 * Returns when a hook runs during an event: before the other objects are applied, with them, or
 * afterward. Argo CD runs the same hooks in every sync.
 */
export function listPhases(object: KubeObject, event: ReleaseEvent): ("pre" | "sync" | "post")[] {
  const names = listHookNames(object);
  const phases = [
    ["pre", `pre-${event}`, "PreSync"],
    ["sync", "Sync"],
    ["post", `post-${event}`, "PostSync"],
  ] as const;
  return phases
    .filter(([, ...own]) => own.some((name) => names.includes(name)))
    .map(([phase]) => phase);
}

/** Returns whether an object is a Job or a Pod that only other events than these run. */
export const isSkipped = (object: KubeObject, events: readonly ReleaseEvent[]): boolean =>
  isRunnable(object) &&
  listHookNames(object).length > 0 &&
  events.every((event) => listPhases(object, event).length === 0);

/** Returns when an installation runs an object, if it is a hook that it waits for. */
export function findInstallPhase(object: KubeObject): "pre" | "post" | undefined {
  const phases = isRunnable(object) ? listPhases(object, "install") : [];
  return phases.find((phase) => phase !== "sync");
}

export const getWeight = ({ metadata: { annotations = {} } }: KubeObject): number =>
  Number(annotations["argocd.argoproj.io/sync-wave"] ?? annotations["helm.sh/hook-weight"]) || 0;

/** Orders the hooks of one phase by their weight, and then by their name, as Helm does. */
export const compareHooks = (a: KubeObject, b: KubeObject): number =>
  getWeight(a) - getWeight(b) || (a.metadata.name ?? "").localeCompare(b.metadata.name ?? "", "en");
