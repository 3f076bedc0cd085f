// Turns the objects of a running namespace back into manifests.
import { type KubeObject, Namespaces, type Service } from "@flotilla/api";
import { formatApiVersion } from "@flotilla/chaos-runner";
import type { ApiClient } from "@flotilla/client";
import type { ServedKind } from "@flotilla/client/rest/discovery.ts";

/** The kinds that aren't copied, because they record the past or would run again. */
const SKIPPED_KINDS = ["Event", "Lease", "Pod"];
const SKIPPED_GROUPS = ["chaos-mesh.org"];
const GENERATED_SECRET = /^(helm\.sh\/|kubernetes\.io\/service-account-token$)/;
/** Annotations and labels with which controllers tie an object to its namespace's others. */
const GENERATED_KEY =
  /^(kubectl\.kubernetes\.io\/last-applied|(deployment|pv|volume|volume\.beta)\.kubernetes\.io\/|(batch\.kubernetes\.io\/)?controller-uid$|kubernetes\.io\/metadata\.name$)/;

/**
 * Returns the Namespace, and the objects in it that no controller has created.
 * @throws ApiError NotFound
 */
export async function readNamespace(
  api: ApiClient,
  kinds: readonly ServedKind[],
  namespace: string,
): Promise<KubeObject[]> {
  const own = { ...(await api.get(Namespaces, namespace)), apiVersion: "v1", kind: "Namespace" };
  const isPreferred = (kind: ServedKind) =>
    kind ===
    kinds.find(({ group, resource }) => group === kind.group && resource === kind.resource);
  const copied = kinds.filter(
    (kind) =>
      kind.namespaced &&
      ["list", "create"].every((verb) => kind.verbs.includes(verb)) &&
      !SKIPPED_KINDS.includes(kind.kind) &&
      !SKIPPED_GROUPS.includes(kind.group) &&
      isPreferred(kind),
  );

  const objects: KubeObject[] = [];
  for (const type of copied) {
    const { items } = await api.list(type, { namespace });
    const typeMeta = { apiVersion: formatApiVersion(type), kind: type.kind };
    objects.push(...items.map((item) => ({ ...item, ...typeMeta })));
  }

  return [own, ...objects.filter((object) => !isGenerated(object, objects))].map(toManifest);
}

function isGenerated(object: KubeObject, all: readonly KubeObject[]): boolean {
  const { kind, metadata } = object;
  if (
    metadata.deletionTimestamp ||
    metadata.ownerReferences?.some(({ controller }) => controller)
  ) {
    return true;
  }
  if (kind === "ConfigMap") return metadata.name === "kube-root-ca.crt";
  if (kind === "Secret") return GENERATED_SECRET.test((object as { type?: string }).type ?? "");

  const selectsPods = (other: KubeObject) =>
    other.kind === "Service" &&
    other.metadata.name === metadata.name &&
    (other as Service).spec?.selector;
  return kind === "Endpoints" && all.some(selectsPods);
}

const omitGenerated = (map: Record<string, string> = {}) =>
  Object.fromEntries(Object.entries(map).filter(([key]) => !GENERATED_KEY.test(key)));

type WithSpec = KubeObject & {
  spec?: { selector?: unknown; volumeName?: string; template?: KubeObject };
  status?: unknown;
};

/** Removes the status, and the fields that tie an object to its cluster. */
export function toManifest(object: KubeObject): KubeObject {
  const { metadata, status, ...rest } = structuredClone<WithSpec>(object);
  const { name, namespace, labels, annotations } = metadata;
  const { kind, spec = {} } = rest;

  if (kind === "PersistentVolumeClaim") delete spec.volumeName;
  if (kind === "Job" && spec.template) {
    delete spec.selector;
    spec.template.metadata.labels = omitGenerated(spec.template.metadata.labels);
  }
  return {
    ...rest,
    metadata: {
      name,
      ...(namespace && { namespace }),
      labels: omitGenerated(labels),
      annotations: omitGenerated(annotations),
    },
  };
}
