/**
 * The API versions that are off by default, and that kube-apiserver's --runtime-config can enable.
 */
import { kindShape } from "../apply/typed.ts";
import { groupVersion } from "../decode.ts";
import type { KindVersions, ResourceDefinition } from "../definition.ts";
import type { KubeObject } from "../types.ts";
import { mutatingAdmissionPolicies } from "./admissionregistration/mutating-admission-policy.ts";
import { mutatingAdmissionPolicyBindings } from "./admissionregistration/mutating-admission-policy-binding.ts";

const relabel = (obj: KubeObject, apiVersion: string): KubeObject => ({ ...obj, apiVersion });

/**
 * Returns another version of a kind that has the same fields, as a view of the same stored objects.
 */
function identicalVersion(stored: ResourceDefinition, version: string): ResourceDefinition {
  const { group, resource } = stored;
  const storedVersion = groupVersion(group, stored.version);
  const ownVersion = groupVersion(group, version);
  const versions: KindVersions = {
    find: (apiVersion) =>
      apiVersion === storedVersion || apiVersion === ownVersion
        ? { shape: kindShape(stored) }
        : undefined,
    convert: relabel,
  };
  const toStored = (obj: KubeObject) => relabel(obj, storedVersion);
  const fromStored = (obj: KubeObject) => relabel(obj, ownVersion);
  return {
    ...stored,
    version,
    versions,
    storage: { group, resource, version: stored.version, toStored, fromStored },
  };
}

export const OPTIONAL_RESOURCES: readonly ResourceDefinition[] = [
  identicalVersion(mutatingAdmissionPolicies, "v1beta1"),
  identicalVersion(mutatingAdmissionPolicyBindings, "v1beta1"),
];
