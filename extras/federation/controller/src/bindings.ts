import type { ResourceType, Stored } from "@flotilla/api";
import { type Informer, type InformerFactory, splitKey } from "@flotilla/client";
import {
  ClusterResourceBindings,
  type ResourceBinding,
  ResourceBindings,
} from "@flotilla/federation-api";

/**
 * Returns the resource type of an object's binding. Namespaced objects have a ResourceBinding in
 * their namespace. Cluster-scoped objects have a ClusterResourceBinding.
 */
export const bindingType = (namespace: string | undefined): ResourceType<ResourceBinding> =>
  namespace ? ResourceBindings : ClusterResourceBindings;

/** The caches of both kinds of bindings. */
export interface Bindings {
  informers: readonly Informer<ResourceBinding>[];
  get(name: string, namespace: string | undefined): Stored<ResourceBinding> | undefined;
  /** Returns the binding with a key, which is "namespace/name" or only the name. */
  byKey(key: string): ResourceBinding | undefined;
}

export function bindingCaches(factory: InformerFactory): Bindings {
  const inNamespaces = factory.informer(ResourceBindings);
  const others = factory.informer(ClusterResourceBindings);
  const get = (name: string, namespace: string | undefined) =>
    namespace ? inNamespaces.lister.get(name, namespace) : others.lister.get(name);
  return {
    informers: [inNamespaces, others],
    get,
    byKey: (key) => {
      const { name, namespace } = splitKey(key);
      return get(name, namespace);
    },
  };
}
