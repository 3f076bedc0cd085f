import { type CustomResourceDefinition, CustomResourceDefinitions } from "@flotilla/api";
import type { FakeApiClient } from "@flotilla/client/fake/index.ts";

/** Returns an established definition of a namespaced kind. */
export function customDefinition(group: string, kind: string): CustomResourceDefinition {
  const singular = kind.toLowerCase();
  const names = { kind, singular, plural: `${singular}s`, listKind: `${kind}List` };
  const version = {
    name: "v1",
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: "object" } },
  };
  return {
    metadata: { name: `${names.plural}.${group}` },
    spec: { group, scope: "Namespaced", names, versions: [version] },
    status: { conditions: [{ type: "Established", status: "True" }] },
  } as CustomResourceDefinition;
}

/**
 * Deletes a definition. Then removes its finalizer, as the API server does when it has deleted all
 * objects of that kind.
 */
export async function deleteDefinition(api: FakeApiClient, name: string): Promise<void> {
  await api.delete(CustomResourceDefinitions, name);
  await api.patch(CustomResourceDefinitions, name, {
    type: "merge",
    body: { metadata: { finalizers: null } },
  });
}
