import {
  type Definitions,
  type KubeObject,
  labelSelectorMatcher,
  type ResourceDefinition,
  type ValidatingAdmissionPolicy,
  type ValidatingAdmissionPolicyBinding,
} from "@flotilla/api";
import type { EtcdStore } from "../../storage/etcd-store.ts";
import { getCache, getStorageKey, keyPrefix } from "../../storage/keys.ts";
import { toServedEntries } from "../../storage/views.ts";
import { requestNamespace } from "../matching/request.ts";
import type { AdmissionAttributes } from "../plugin.ts";

type ParamKind = NonNullable<ValidatingAdmissionPolicy["spec"]>["paramKind"];
type ParamRef = NonNullable<ValidatingAdmissionPolicyBinding["spec"]>["paramRef"];

/**
 * Returns the definition of a policy's parameters.
 * @throws Error with upstream's message if the server doesn't have their kind.
 */
export function paramDefinition(
  definitions: Definitions,
  { apiVersion = "", kind = "" }: NonNullable<ParamKind>,
): ResourceDefinition {
  const slash = apiVersion.indexOf("/");
  const group = slash < 0 ? "" : apiVersion.slice(0, slash);
  const version = apiVersion.slice(slash + 1);
  const definition = definitions.findKind(group, version, kind);
  if (definition?.storage) return definition;
  throw new Error(
    `failed to find resource referenced by paramKind: '${group}/${version}, Kind=${kind}'`,
  );
}

/**
 * Returns the parameters with which a binding applies its policy, or [null] if the policy takes
 * none. The list is empty if no parameter was found and the binding allows that. Then the policy
 * doesn't apply.
 * @throws Error with upstream's message if the reference is invalid, or if no parameter was found
 *   and the binding forbids that.
 */
export async function findParams(
  store: EtcdStore,
  definition: ResourceDefinition | undefined,
  reference: ParamRef,
  attributes: AdmissionAttributes,
): Promise<(KubeObject | null)[]> {
  if (!definition || !reference) return [null];
  const found = await find(
    store,
    definition,
    reference,
    resolveNamespace(definition, reference, attributes),
  );
  if (found.length === 0 && reference.parameterNotFoundAction === "Deny") {
    throw new Error("no params found for policy binding with `Deny` parameterNotFoundAction");
  }
  return found;
}

/**
 * Returns the namespace of the parameters: the one that the binding names, or else the object's
 * namespace. It is "" for cluster-scoped kinds.
 */
function resolveNamespace(
  definition: ResourceDefinition,
  reference: NonNullable<ParamRef>,
  attributes: AdmissionAttributes,
): string {
  if (!definition.namespaced) {
    if (reference.namespace) {
      throw new Error("paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
    }
    return "";
  }
  const namespace = reference.namespace || requestNamespace(attributes);
  if (namespace === "") {
    throw new Error(
      "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources",
    );
  }
  return namespace;
}

async function find(
  store: EtcdStore,
  definition: ResourceDefinition,
  { name, selector }: NonNullable<ParamRef>,
  namespace: string,
): Promise<KubeObject[]> {
  const cache = getCache({ store }, definition);
  if (!cache.isSynced) {
    throw new Error(`paramKind kind \`${definition.kind}\` not yet synced to use for admission`);
  }
  if (name) {
    const entry = cache.get(getStorageKey(definition, namespace, name));
    return Array.from(
      await toServedEntries(definition, entry ? [entry] : []),
      ({ object }) => object,
    );
  }
  const matcher = labelSelectorMatcher(selector);
  const all = await toServedEntries(definition, [...cache.scan(keyPrefix(definition, namespace))]);
  return Array.from(all, ({ object }) => object).filter(({ metadata }) =>
    matcher.matches(metadata.labels),
  );
}
