import type { ResourceDefinition } from "@flotilla/api";
import type { AdmissionAttributes } from "../plugin.ts";
import type { VersionedObjects } from "./versioned-objects.ts";

const OPTIONS: Record<string, string> = {
  CREATE: "CreateOptions",
  UPDATE: "UpdateOptions",
  DELETE: "DeleteOptions",
};

/**
 * Creates an AdmissionRequest (admission.k8s.io/v1) without its uid. Webhooks get it, and CEL
 * expressions see it as `request`.
 */
export function admissionRequest(
  attributes: AdmissionAttributes,
  { view, object, old }: VersionedObjects,
): Record<string, unknown> {
  const { definition, subresource, user, operation, name, dryRun } = attributes;
  const namespace = requestNamespace(attributes);
  const sub =
    subresource === "" ? {} : { subResource: subresource, requestSubResource: subresource };
  return {
    kind: getRequestKind(view, subresource),
    resource: { group: view.group, version: view.version, resource: view.resource },
    requestKind: getRequestKind(definition, subresource),
    requestResource: {
      group: definition.group,
      version: definition.version,
      resource: definition.resource,
    },
    ...sub,
    ...(name === "" ? {} : { name }),
    ...(namespace === "" ? {} : { namespace }),
    operation,
    userInfo: {
      username: user.name,
      ...(user.uid ? { uid: user.uid } : {}),
      groups: user.groups,
      ...(user.extra && Object.keys(user.extra).length > 0 ? { extra: user.extra } : {}),
    },
    object: object ?? null,
    oldObject: old ?? null,
    dryRun,
    options: buildOptions(attributes),
  };
}

/**
 * Returns `request.namespace` as webhooks and policies see it. For a Namespace, it is the
 * client-supplied name.
 */
export const requestNamespace = ({
  definition,
  namespace,
  name,
  wasNameless,
}: AdmissionAttributes): string =>
  definition.group === "" && definition.resource === "namespaces" && !wasNameless
    ? name
    : namespace;

function buildOptions({
  operation,
  dryRun,
  query,
  deleteOptions,
}: AdmissionAttributes): object | null {
  const kind = OPTIONS[operation];
  if (!kind) return null;
  const options: Record<string, unknown> = {
    ...deleteOptions,
    kind,
    apiVersion: "meta.k8s.io/v1",
    dryRun: ["All"],
  };
  if (!dryRun) delete options["dryRun"];
  for (const name of operation === "DELETE" ? [] : ["fieldManager", "fieldValidation"]) {
    const value = query?.get(name);
    if (value) options[name] = value;
  }
  return options;
}

/**
 * Returns the kind of the request's body. Some subresources have a kind of their own, such as
 * Eviction.
 */
function getRequestKind(
  definition: ResourceDefinition,
  subresource: string,
): { group: string; version: string; kind: string } {
  const sub = definition.subresources.find(({ name }) => name === subresource);
  if (!sub || sub.style === "status" || sub.style === "object") {
    return { group: definition.group, version: definition.version, kind: definition.kind };
  }
  return {
    group: sub.group ?? definition.group,
    version: sub.version ?? definition.version,
    kind: sub.kind,
  };
}
