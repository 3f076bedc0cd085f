import {
  APIServices,
  isConditionTrue,
  type KubeObject,
  type Namespace,
  Namespaces,
} from "@flotilla/api";
import { citeCondition, citeField } from "../evidence.ts";
import type { Rule, Text } from "../rule.ts";

/** Explanations for the conditions of a terminating namespace. */
const CAUSES: Record<string, Text> = {
  NamespaceDeletionDiscoveryFailure: {
    en: "It can't be deleted, because the server of an API group is not responding, so it is unknown whether objects of that group remain.",
    es: "No se puede eliminar, porque el servidor de un grupo de la API no responde. Por eso no se sabe si aún contiene objetos de ese grupo.",
  },
  NamespaceDeletionGroupVersionParsingFailure: {
    en: "It can't be deleted, because the name of an API group can't be parsed.",
    es: "No se puede eliminar, porque no se puede leer el nombre de un grupo de la API.",
  },
  NamespaceDeletionContentFailure: {
    en: "It can't be deleted, because some objects in it can't be deleted.",
    es: "No se puede eliminar, porque algunos de sus objetos no se pueden eliminar.",
  },
  NamespaceContentRemaining: {
    en: "It is being deleted, and is waiting for the objects in it to be removed.",
    es: "Se está eliminando, y espera a que desaparezcan los objetos que contiene.",
  },
  NamespaceFinalizersRemaining: {
    en: "It is being deleted, and is waiting for the finalizers of objects in it.",
    es: "Se está eliminando, y espera a los finalizadores de objetos que contiene.",
  },
};

/** Explains why a namespace is stuck in Terminating, from the namespace controller's conditions. */
export const namespaceDeletion: Rule<Namespace> = {
  about: [Namespaces],
  reads: [APIServices],
  explain(namespace, snapshot) {
    if (!namespace.metadata.deletionTimestamp) return [];
    const found = Object.entries(CAUSES).filter(([type]) =>
      isConditionTrue(namespace.status?.conditions, type),
    );
    if (found.length === 0) {
      return [
        {
          severity: "waiting",
          text: {
            en: "It is being deleted, together with all objects in it.",
            es: "Se está eliminando, junto con todos los objetos que contiene.",
          },
          evidence: [
            citeField(
              namespace,
              "metadata.deletionTimestamp",
              namespace.metadata.deletionTimestamp,
            ),
          ],
        },
      ];
    }

    const unavailable = (snapshot.all(APIServices) ?? []).filter(
      ({ status }) => !isConditionTrue(status?.conditions, "Available"),
    );
    return found.map(([type, text]) => ({
      severity: type.endsWith("Remaining") ? "waiting" : "problem",
      text,
      evidence: citeCondition(namespace, type),
      ...(type === "NamespaceDeletionDiscoveryFailure" && { because: unavailable as KubeObject[] }),
    }));
  },
};
