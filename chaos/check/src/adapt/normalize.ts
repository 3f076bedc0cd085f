// Turns what a file contains into objects that the API server would store.
import { isObject, type KubeObject } from "@flotilla/api";
import { GATEWAY_GROUP } from "@flotilla/api/gateway-api.ts";
import { describeObject } from "../copies/relocate.ts";
import { decodeObject } from "../input/decode.ts";
import type { Manifest } from "../input/manifests.ts";
import type { Change, Draft } from "./draft.ts";
import { convertWorkload } from "./foreign-workloads.ts";
import { findBuiltIn, findDefinition } from "./kinds.ts";
import { upgradeVersion } from "./removed-versions.ts";
import { dropUnreadableValues } from "./secrets.ts";
import { fillVariables } from "./variables.ts";

const UNKNOWN_FIELD: Change = {
  action: "Dropped unknown fields",
  meaning: "They have no effect in production either, and `kubectl apply` rejects them.",
};
const NOT_AN_OBJECT: Change = {
  action: "Skipped, because it has no name",
  meaning: "If it is a kustomization, check its directory instead.",
};
const DUPLICATE: Change = {
  action: "Used the last of several definitions of",
  meaning: "`kubectl apply` does the same.",
};
const SHARED_NAMESPACE: Change = {
  action: "Put the objects that name no namespace into that of the others",
  meaning: "Choose another with -n.",
};

/**
 * Fills the draft with the objects of the manifests. Afterward, the fields of built-in kinds have
 * the right types, no null is left in them, and exactly the namespaced objects have a namespace.
 * @param namespace that of the objects that name none, if the user has chosen one
 * @throws Error that names the file, the object and the field
 */
export function normalize(
  manifests: readonly Manifest[],
  namespace: string | undefined,
  draft: Draft,
): void {
  // Tools such as Skaffold and Kustomize have files that look like objects, without a name.
  const copies = structuredClone(manifests).filter(({ source, object }) => {
    if (findBuiltIn(object) || object.metadata?.name || object.metadata?.generateName) return true;
    draft.report(NOT_AN_OBJECT, `the ${object.kind} in ${source}`);
    return false;
  });
  const written = copies.map(({ object }) => object);
  fillVariables(written, draft);

  const objects = copies.map(({ source, object }) => {
    const { metadata } = object;
    if (isObject(metadata) && typeof metadata.generateName === "string") {
      metadata.name ??= `${metadata.generateName}1`;
    }
    if (typeof metadata?.name !== "string" || metadata.name === "") {
      throw new Error(`${source} has a ${object.kind} without metadata.name`);
    }

    upgradeVersion(object, draft);
    if (!findDefinition([...written, ...draft.supporting], object)) convertWorkload(object, draft);
    dropUnreadableValues(object);

    const { decoded, unknownFields } = decodeObject(object, findBuiltIn(object), source);
    for (const field of unknownFields) {
      draft.report(UNKNOWN_FIELD, `${field} of ${describeObject(decoded)}`);
    }
    return decoded;
  });

  const fallback = namespace ?? chooseNamespace(objects, draft);
  for (const object of objects) {
    const { metadata, kind = "" } = object;
    if (isNamespaced(object, [...objects, ...draft.prerequisites, ...draft.supporting])) {
      metadata.namespace ||= fallback;
    } else {
      delete metadata.namespace;
    }

    const earlier = draft.find(kind, metadata.namespace, metadata.name ?? "");
    if (earlier && findBuiltIn(object)) {
      draft.remove(earlier);
      draft.report(DUPLICATE, describeObject(object));
    }
    draft.objects.push(object);
  }
}

function isNamespaced(object: KubeObject, all: readonly KubeObject[]): boolean {
  if (object.apiVersion?.startsWith(GATEWAY_GROUP)) return object.kind !== "GatewayClass";
  return findBuiltIn(object)?.namespaced ?? findDefinition(all, object)?.spec.scope !== "Cluster";
}

/** If most objects name the same namespace and none another, a pipeline applies all of them there. */
function chooseNamespace(objects: readonly KubeObject[], draft: Draft): string {
  const namespaced = objects.filter((object) => findBuiltIn(object)?.namespaced);
  const names = namespaced.map(({ metadata }) => metadata.namespace).filter(Boolean);
  const [only, ...others] = new Set(names);
  if (!only || others.length > 0 || 2 * names.length < namespaced.length) return "default";

  if (names.length < namespaced.length && only !== "default") draft.report(SHARED_NAMESPACE, only);
  return only;
}
