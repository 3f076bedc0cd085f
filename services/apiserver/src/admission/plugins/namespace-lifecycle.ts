import { forbidden, notFound } from "../../request/errors.ts";
import { type CacheReader, cachedNamespace } from "../../storage/cached.ts";
import { type AdmissionPlugin, forbiddenError, isReview } from "../plugin.ts";

const IMMORTAL = new Set(["default", "kube-system", "kube-public"]);
const NAMESPACES = { group: "", resource: "namespaces" };

/**
 * Refuses to create objects in a namespace that doesn't exist or is being deleted, and to delete the most important namespaces.
 */
export function namespaceLifecycle({ store }: { store: CacheReader }): AdmissionPlugin {
  return {
    name: "NamespaceLifecycle",
    validate({ operation, definition, name }) {
      if (operation === "DELETE" && definition.group === "" && definition.resource === "namespaces" && IMMORTAL.has(name)) {
        throw forbidden(definition, name, "this namespace may not be deleted");
      }
    },
    async mutate(attributes, object) {
      const { operation, namespace } = attributes;
      // The answer to a review must not tell whether a namespace exists.
      if (operation !== "CREATE" || namespace === "" || isReview(attributes)) return;
      let found = cachedNamespace(store, namespace);
      if (!found) {
        // The namespace may have been created a moment ago through another server.
        await store.fresh();
        found = cachedNamespace(store, namespace);
      }
      if (!found) throw notFound(NAMESPACES, namespace);
      if (!found.metadata.deletionTimestamp && found.status?.phase !== "Terminating") return;
      const why = `unable to create new content in namespace ${namespace} because it is being terminated`;
      const error = forbiddenError(attributes, object, why);
      error.status.details = {
        ...error.status.details,
        causes: [{ reason: "NamespaceTerminating", message: `namespace ${namespace} is being terminated`, field: "metadata.namespace" }],
      };
      throw error;
    },
  };
}
