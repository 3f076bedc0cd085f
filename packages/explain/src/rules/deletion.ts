import { CLAIM_FINALIZER, type KubeObject, type Pod, Pods } from "@flotilla/api";
import { citeField, names } from "../evidence.ts";
import { ownerOfField } from "../managed-fields.ts";
import type { Finding, Rule } from "../rule.ts";
import type { ClusterSnapshot } from "../snapshot.ts";

const listPodsUsingClaim = (claim: KubeObject, snapshot: ClusterSnapshot): readonly Pod[] =>
  (snapshot.all(Pods, claim.metadata.namespace) ?? []).filter(({ spec }) =>
    spec?.volumes?.some(
      ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === claim.metadata.name,
    ),
  );

function waitFor(finalizer: string, object: KubeObject, snapshot: ClusterSnapshot): Finding {
  const evidence = [citeField(object, "metadata.finalizers", object.metadata.finalizers)];
  const users = finalizer === CLAIM_FINALIZER ? listPodsUsingClaim(object, snapshot) : [];
  if (users.length > 0) {
    const list = names(
      users.map(({ metadata }) => metadata.name).filter((name) => name !== undefined),
    );
    return {
      severity: "waiting",
      text: {
        en: `It is being deleted, and stays until no pod uses it. Still used by: ${list}.`,
        es: `Se está eliminando, y permanece hasta que ningún pod lo use. Todavía lo usa: ${list}.`,
      },
      evidence,
    };
  }

  if (finalizer === "foregroundDeletion") {
    return {
      severity: "waiting",
      text: {
        en: "It is being deleted, and stays until its dependents are gone.",
        es: "Se está eliminando, y permanece hasta que desaparezcan los objetos que le pertenecen.",
      },
      evidence,
    };
  }

  const setter = ownerOfField(object, [
    "f:metadata",
    "f:finalizers",
    `v:${JSON.stringify(finalizer)}`,
  ]);
  return {
    severity: "problem",
    text: {
      en: `It is being deleted, and stays until the finalizer "${finalizer}" is removed. ${setter ? `"${setter}" added it and is responsible for removing it.` : "The controller that added it is responsible for removing it."}`,
      es: `Se está eliminando, y permanece hasta que se retire el finalizador "${finalizer}". ${setter ? `Lo puso "${setter}", y debe retirarlo quien lo puso.` : "Debe retirarlo quien lo puso."}`,
    },
    evidence,
  };
}

/** Reports the finalizers that block an object's deletion. */
export const deletion: Rule<KubeObject> = {
  reads: [Pods],
  explain: (object, snapshot) =>
    object.metadata.deletionTimestamp
      ? (object.metadata.finalizers ?? []).map((finalizer) => waitFor(finalizer, object, snapshot))
      : [],
};
