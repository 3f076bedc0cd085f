import {
  cloneJson,
  type Deployment,
  jsonEqual,
  type PodTemplateSpec,
  type ReplicaSet,
  type Stored,
} from "@flotilla/api";
import type { Query } from "../server/server.ts";
import { selectorText } from "./selector-text.ts";

export const REVISION = "deployment.kubernetes.io/revision";
const HASH = "pod-template-hash";

export interface ReplicaSets {
  /** All of the Deployment's ReplicaSets except `newest`. */
  readonly old: ReplicaSet[];
  /** The ReplicaSet with the Deployment's current template. */
  readonly newest: ReplicaSet | undefined;
}

/** Reads the replica sets of a deployment. */
export async function findReplicaSets(
  read: { list<T>(path: string, query?: Query): Promise<T[]> },
  { metadata, spec }: Deployment,
): Promise<ReplicaSets> {
  const labelSelector = selectorText(spec?.selector);
  const sets = await read.list<Stored<ReplicaSet>>(
    `/apis/apps/v1/namespaces/${metadata.namespace}/replicasets`,
    { labelSelector },
  );
  const owned = sets.filter((set) =>
    set.metadata.ownerReferences?.some(({ controller, uid }) => controller && uid === metadata.uid),
  );
  const byAge = owned.toSorted((a, b) =>
    a.metadata.creationTimestamp < b.metadata.creationTimestamp ? -1 : 1,
  );
  const newest = byAge.find((set) => sameTemplate(set.spec?.template, spec?.template));
  return { old: owned.filter((set) => set !== newest), newest };
}

/** Returns whether two templates are equal, ignoring the pod-template-hash label. */
export const sameTemplate = (
  a: PodTemplateSpec | undefined,
  b: PodTemplateSpec | undefined,
): boolean => jsonEqual(withoutHash(a), withoutHash(b));

export function withoutHash(template: PodTemplateSpec | undefined): PodTemplateSpec | undefined {
  const copy = cloneJson(template);
  if (copy?.metadata?.labels) delete copy.metadata.labels[HASH];
  return copy;
}

export const getRevision = ({ metadata }: ReplicaSet): number =>
  Number(metadata.annotations?.[REVISION] ?? Number.NaN);
