import {
  builtinDefinitions,
  customDefinitions,
  type Definitions,
  type ResourceDefinition,
  type ResourceType,
} from "@flotilla/api";
import { assert } from "@flotilla/base";

let builtin: Definitions | undefined;
const custom = new Map<string, ResourceDefinition>();

/**
 * Returns the definition of a kind. An unknown kind counts as a custom resource whose schema allows
 * every field.
 */
export function getDefinition(type: ResourceType<unknown>): ResourceDefinition {
  builtin ??= builtinDefinitions();
  return builtin.find(type.group, type.version, type.resource) ?? getCustomDefinition(type);
}

function getCustomDefinition({
  group,
  version,
  resource,
  kind,
  namespaced,
}: ResourceType<unknown>): ResourceDefinition {
  const key = `${group}/${version}/${resource}`;
  const known = custom.get(key);
  if (known) return known;

  const openAPIV3Schema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const subresources = {
    status: {},
    scale: { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" },
  };
  const crd = {
    metadata: { name: `${resource}.${group}` },
    spec: {
      group,
      scope: namespaced ? "Namespaced" : "Cluster",
      names: { plural: resource, kind },
      versions: [
        { name: version, served: true, storage: true, schema: { openAPIV3Schema }, subresources },
      ],
    },
  };

  const deps = {
    rules: () => undefined,
    converter: () => async (objects: readonly never[]) => objects,
  };
  const [definition] = customDefinitions(crd as Parameters<typeof customDefinitions>[0], deps);
  assert(definition, "the CustomResourceDefinition has one version");

  custom.set(key, definition);
  return definition;
}
