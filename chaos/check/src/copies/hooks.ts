// The hooks of Helm (https://helm.sh/docs/topics/charts_hooks/) and of Argo CD.
import type { KubeObject } from "@flotilla/api";

const HELM_HOOK = "helm.sh/hook";
const ARGO_HOOK = "argocd.argoproj.io/hook";

/** Returns the events at which an object runs, or none if it isn't a hook. */
export function listEvents({ metadata: { annotations = {} } }: KubeObject): string[] {
  const events = annotations[ARGO_HOOK] ?? annotations[HELM_HOOK];
  return events?.split(",").map((event) => event.trim()) ?? [];
}

/** Returns when an installation runs an object, if it is a hook that runs pods to completion. */
export function findHook(
  object: KubeObject,
): { phase: "pre" | "post"; weight: number } | undefined {
  if (object.kind !== "Job" && object.kind !== "Pod") return undefined;
  const events = listEvents(object);
  const { annotations = {} } = object.metadata;
  const weight =
    Number(annotations["argocd.argoproj.io/sync-wave"] ?? annotations["helm.sh/hook-weight"]) || 0;

  if (events.includes("pre-install") || events.includes("PreSync")) return { phase: "pre", weight };
  if (events.includes("post-install") || events.includes("PostSync")) {
    return { phase: "post", weight };
  }
  return undefined;
}
