/** The built-in transformers for namespaces, names, replicas and images. */
import { isObject } from "@flotilla/api";
import { CommandError } from "../errors.ts";
import { changeFields } from "./fields.ts";
import type { Image, Kustomization } from "./kustomization.ts";
import type { Resource } from "./resource.ts";

export function setNamespace(resource: Resource, namespace: string): void {
  const { object, kind, names, now } = resource;
  names.push(now);
  if (kind === "Namespace") {
    object.metadata.name = namespace;
  } else if (!resource.isClusterScoped) {
    object.metadata.namespace = namespace;
  }
  if (kind === "APIService") {
    changeFields(object, "spec/service/namespace", () => namespace, { create: true });
  }
  if (kind === "CustomResourceDefinition") {
    changeFields(object, "spec/conversion/webhook/clientConfig/service/namespace", () => namespace);
  }
  // Only the default service account is known to exist in this namespace.
  if (/^(Cluster)?RoleBinding$/.test(kind)) {
    changeFields(object, "subjects", (subjects) =>
      [subjects]
        .flat()
        .map((one) => (isObject(one) && one["name"] === "default" ? { ...one, namespace } : one)),
    );
  }
}

/** Kinds whose names are significant and must not change. */
const FIXED_NAMES = ["CustomResourceDefinition", "APIService", "Namespace"];

export function addAffixes(
  resource: Resource,
  { namePrefix = "", nameSuffix = "" }: Kustomization,
): void {
  if ((namePrefix === "" && nameSuffix === "") || FIXED_NAMES.includes(resource.kind)) return;
  resource.affixes = `${namePrefix}|${resource.affixes}|${nameSuffix}`;
  resource.rename(namePrefix + resource.now.name + nameSuffix);
}

const SCALED = ["Deployment", "StatefulSet", "ReplicaSet", "ReplicationController"];

/**
 * Sets `spec.replicas` of the workloads that have this name now, or had it before.
 * @throws CommandError if there is no such workload
 */
export function setReplicas(
  resources: readonly Resource[],
  { name, count }: { name: string; count: number },
): void {
  const found = resources.filter(
    (one) => SCALED.includes(one.kind) && [...one.names, one.now].some((old) => old.name === name),
  );
  const kinds = SCALED.map((kind) => `${kind}.[noVer].[noGrp]`).join(" ");
  if (found.length === 0) {
    throw new CommandError(
      `resource with name ${name} does not match a config with the following GVK [${kinds}]`,
    );
  }
  for (const { object } of found) {
    changeFields(object, "spec/replicas", () => count, { create: true });
  }
}

/** Splits "host:5000/web:1.2@sha256:…" into its parts. */
function imageParts(image: string): { name: string; tag: string; digest: string } {
  const [, name = image, tag = "", digest = ""] =
    /^((?:[^/]*\/)*[^:@]*)(?::([^@]*))?(?:@(.*))?$/.exec(image) ?? [];
  return { name, tag, digest };
}

function newImage(
  image: string,
  { name: requested, newName, newTag = "", tagSuffix = "", digest: newDigest = "" }: Image,
): string {
  const { name, tag, digest } = imageParts(image);
  if (name !== requested) return image;
  const isNew = newTag !== "" || newDigest !== "";
  const [finalTag, finalDigest] = isNew
    ? [newTag, newDigest]
    : tagSuffix
      ? [tag + tagSuffix, ""]
      : [tag, digest];
  return `${newName || name}${finalTag && `:${finalTag}`}${finalDigest && `@${finalDigest}`}`;
}

/** Changes the images of all containers, wherever an object has them. */
export function setImage(value: unknown, image: Image): void {
  if (Array.isArray(value)) for (const item of value) setImage(item, image);
  if (!isObject(value)) return;
  for (const [name, member] of Object.entries(value)) {
    if ((name === "containers" || name === "initContainers") && Array.isArray(member)) {
      for (const container of member) {
        if (isObject(container) && typeof container["image"] === "string") {
          container["image"] = newImage(container["image"], image);
        }
      }
    } else {
      setImage(member, image);
    }
  }
}
