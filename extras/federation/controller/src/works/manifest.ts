import { cloneJson, type KubeObject } from "@flotilla/api";
import type { ResourceBinding } from "@flotilla/federation-api";
import { type AnyObject, rulesFor } from "../interpreter/index.ts";
import { MANAGED, TEMPLATE_GENERATION, WORK_NAME, WORK_NAMESPACE } from "../names.ts";
import { isDivided } from "../placement/schedule.ts";

/** The annotation of client-side `kubectl apply`, which is only valid for the resource template. */
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
/** The key under which an object says whether an existing object in a member may be adopted. */
export const CONFLICT_RESOLUTION = "work.karmada.io/conflict-resolution";

/** Strips the fields that were set by the federation's API server or only apply there. */
export function withoutServerFields(object: KubeObject): AnyObject {
  const { status: _, ...rest } = cloneJson(object) as AnyObject;
  const { name, namespace, labels, annotations = {} } = object.metadata;
  const { [LAST_APPLIED]: __, ...keptAnnotations } = annotations;
  const pruned: AnyObject = {
    ...rest,
    metadata: {
      name,
      ...(namespace ? { namespace } : {}),
      ...(labels ? { labels: { ...labels } } : {}),
      annotations: keptAnnotations,
    },
  };
  // Each cluster allocates its own cluster IP.
  if (object.apiVersion === "v1" && object.kind === "Service" && pruned.spec.clusterIP !== "None") {
    delete pruned.spec.clusterIP;
    delete pruned.spec.clusterIPs;
  }
  return pruned;
}

/**
 * Returns the manifest for one cluster.
 * @param override runs before the federation adds its labels and annotations, so that it can't
 *   remove or forge them
 */
export function manifestFor(
  object: KubeObject,
  spec: ResourceBinding["spec"],
  cluster: string,
  work: { namespace: string; name: string },
  override: (object: KubeObject) => KubeObject = (unchanged) => unchanged,
): KubeObject {
  const pruned = withoutServerFields(object);
  const target = (spec.clusters ?? []).find(({ name }) => name === cluster);
  if (isDivided(spec) && target?.replicas !== undefined) {
    rulesFor(object).setReplicas?.(pruned, target.replicas);
  }
  const manifest = override(pruned);
  manifest.metadata.labels = { ...manifest.metadata.labels, [MANAGED.label]: MANAGED.value };
  manifest.metadata.annotations = {
    ...manifest.metadata.annotations,
    [WORK_NAMESPACE]: work.namespace,
    [WORK_NAME]: work.name,
    [TEMPLATE_GENERATION]: String(object.metadata.generation ?? 0),
    [CONFLICT_RESOLUTION]: (spec.conflictResolution ?? "Abort").toLowerCase(),
  };
  return manifest;
}
