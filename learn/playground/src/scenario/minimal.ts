import { builtinDefinitions, cloneJson, isObject, jsonEqual, type KubeObject } from "@flotilla/api";

type Fields = Record<string, unknown>;

const definitions = builtinDefinitions();

/**
 * What the cluster and kubectl write into objects: annotations by name, and spec fields by kind.
 */
const ANNOTATIONS =
  /^(kubectl\.kubernetes\.io\/last-applied-configuration|deployment\.kubernetes\.io\/revision|pv\.kubernetes\.io\/.*)$/;
const ASSIGNED: Readonly<Record<string, readonly string[]>> = {
  Service: ["clusterIPs", "healthCheckNodePort"],
  PersistentVolumeClaim: ["volumeName"],
  Pod: ["nodeName", "priority", "preemptionPolicy", "serviceAccount", "tolerations"],
  Namespace: ["finalizers"],
};
/** The service account token volume. */
const TOKEN = /^kube-api-access-/;

/** Returns the minimal manifest for an object, without server-assigned fields and defaults. */
export function minimal(object: KubeObject): KubeObject {
  const {
    apiVersion,
    kind,
    status: _,
    metadata,
    ...rest
  } = cloneJson(object) as KubeObject & { status?: unknown };

  const { name, namespace, labels, annotations } = metadata;
  const userAnnotations = Object.entries(annotations ?? {}).filter(
    ([key]) => !ANNOTATIONS.test(key),
  );
  const manifest = {
    apiVersion,
    kind,
    metadata: {
      name,
      ...(namespace && namespace !== "default" && { namespace }),
      ...(labels && { labels }),
      ...(userAnnotations.length > 0 && { annotations: Object.fromEntries(userAnnotations) }),
    },
    ...rest,
  } as KubeObject;
  withoutAssigned(manifest);

  const [version, group = ""] = apiVersion!.split("/").reverse();
  const definition = definitions.findKind(group, version!, kind!);
  if (definition) withoutDefaults(manifest, definition.defaults);
  return manifest;
}

function withoutAssigned(object: KubeObject): void {
  const { spec } = object as { spec?: Fields };
  if (!spec) return;
  for (const field of ASSIGNED[object.kind!] ?? []) delete spec[field];
  if (object.kind === "Service" && spec["clusterIP"] !== "None") delete spec["clusterIP"];
  if (object.kind !== "Pod") return;
  const others = (list: unknown) =>
    (list as { name: string }[] | undefined)?.filter(({ name }) => !TOKEN.test(name)) ?? [];
  spec["volumes"] = others(spec["volumes"]);
  for (const container of [spec["containers"], spec["initContainers"]].flat() as (
    | Fields
    | undefined
  )[]) {
    if (container) container["volumeMounts"] = others(container["volumeMounts"]);
  }
}

/** Removes each field that defaulting would restore. */
function withoutDefaults(object: KubeObject, defaults: (object: KubeObject) => void): void {
  const filled = () => {
    const defaulted = cloneJson(object);
    defaults(defaulted);
    return defaulted;
  };
  const defaulted = filled();
  const visit = (parent: Fields | unknown[]): void => {
    for (const [key, value] of Object.entries(parent)) {
      const fields = parent as Fields;
      if (!Array.isArray(parent)) {
        delete fields[key];
        if (isEmpty(key, value) || jsonEqual(filled(), defaulted)) continue;
        fields[key] = value;
      }
      if (isObject(value) || Array.isArray(value)) visit(value);
    }
  };
  for (const [key, value] of Object.entries(object)) {
    if (!["apiVersion", "kind", "metadata"].includes(key) && isObject(value)) visit(value);
  }
}

/**
 * The fields that mean nothing if they are empty objects. Others do: an emptyDir is an empty
 * object.
 */
const MAY_BE_EMPTY = new Set(["resources", "securityContext"]);

const isEmpty = (name: string, value: unknown): boolean =>
  (Array.isArray(value) || MAY_BE_EMPTY.has(name)) && Object.keys(value as object).length === 0;
