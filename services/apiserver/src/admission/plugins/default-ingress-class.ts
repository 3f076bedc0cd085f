import { DEFAULT_INGRESS_CLASS, type Ingress, type KubeObject, newestDefault } from "@flotilla/api";
import { type CacheReader, cachedObjects } from "../../storage/cached.ts";
import type { AdmissionPlugin } from "../plugin.ts";

const OLD_CLASS = "kubernetes.io/ingress.class";

/** Assigns the default IngressClass to an Ingress that specifies none. */
export function defaultIngressClass({ store }: { store: CacheReader }): AdmissionPlugin {
  return {
    name: "DefaultIngressClass",
    mutate({ definition, operation, subresource }, object) {
      if (definition.group !== "networking.k8s.io" || definition.resource !== "ingresses") return;
      if (operation !== "CREATE" || subresource !== "") return;
      const ingress = object as KubeObject & Ingress;
      if (
        !ingress.spec ||
        ingress.spec.ingressClassName !== undefined ||
        object.metadata.annotations?.[OLD_CLASS] !== undefined
      ) {
        return;
      }
      const found = newestDefault(
        cachedObjects(store, "ingressclasses", ""),
        DEFAULT_INGRESS_CLASS,
      );
      if (found) ingress.spec.ingressClassName = found.metadata.name;
    },
  };
}
