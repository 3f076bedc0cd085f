// Decides what the federation may do with an object in a member cluster.
import { type KubeObject, Namespaces } from "@flotilla/api";
import { CREATED, MANAGED, TEMPLATE_GENERATION, WORK_NAME, WORK_NAMESPACE } from "../names.ts";
import { CONFLICT_RESOLUTION } from "./manifest.ts";

export const isNamespace = ({ apiVersion, kind }: KubeObject): boolean =>
  apiVersion === Namespaces.version && kind === Namespaces.kind;

/**
 * Reports whether an object in a member comes from a Work.
 * @param work the Work's key, "namespace/name"
 */
export const belongsTo = ({ metadata: { annotations } }: KubeObject, work: string): boolean =>
  `${annotations?.[WORK_NAMESPACE]}/${annotations?.[WORK_NAME]}` === work;

const wasCreated = ({ metadata }: KubeObject): boolean =>
  metadata.annotations?.[CREATED] === "true";

/**
 * Records in a manifest whether the federation creates the object. A template can't claim this for
 * an object that is adopted.
 */
export function withOrigin(
  manifest: KubeObject,
  existing: KubeObject | undefined,
  work: string,
): KubeObject {
  const { [CREATED]: _, ...annotations } = manifest.metadata.annotations ?? {};
  if (!existing || (belongsTo(existing, work) && wasCreated(existing))) {
    annotations[CREATED] = "true";
  }
  return { ...manifest, metadata: { ...manifest.metadata, annotations } };
}

/**
 * Returns whether an object is deleted with its Work. Otherwise it is released and stays in the
 * cluster. A cluster that leaves keeps what it had before, and all namespaces, because they may
 * contain its own objects.
 */
export function isDeletedWithWork(
  manifest: KubeObject,
  live: KubeObject,
  isTerminating: boolean,
): boolean {
  if (isNamespace(manifest)) return wasCreated(live) && !isTerminating;
  return wasCreated(live) || !isTerminating;
}

/** Returns a merge patch that removes the federation's labels and annotations. */
export function releasePatch({ metadata }: KubeObject): object {
  const keys = [WORK_NAMESPACE, WORK_NAME, TEMPLATE_GENERATION, CONFLICT_RESOLUTION, CREATED];
  const annotations = Object.fromEntries(keys.map((key) => [key, null]));
  return {
    metadata: {
      resourceVersion: metadata.resourceVersion,
      labels: { [MANAGED.label]: null },
      annotations,
    },
  };
}
