import { notFound } from "../../request/errors.ts";
import { type CacheReader, cachedNamespace } from "../../storage/cached.ts";
import type { AdmissionPlugin } from "../plugin.ts";

export function namespaceExists({ store }: { store: CacheReader }): AdmissionPlugin {
  return {
    name: "NamespaceExists",
    async validate({ namespace, definition }) {
      if (namespace === "" || !definition.namespaced || cachedNamespace(store, namespace)) return;
      await store.waitUntilFresh();
      if (!cachedNamespace(store, namespace)) {
        throw notFound({ group: "", resource: "namespaces" }, namespace);
      }
    },
  };
}
