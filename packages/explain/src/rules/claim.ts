import {
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  Pods,
  StorageClasses,
} from "@flotilla/api";
import { citeEvent, citeField } from "../evidence.ts";
import type { Finding, Rule, Text } from "../rule.ts";
import { alternative } from "../similar.ts";
import type { ClusterSnapshot } from "../snapshot.ts";

/** Returns a "because ..." clause if the claim's StorageClass doesn't exist. */
export function missingClass(
  { spec }: PersistentVolumeClaim,
  snapshot: ClusterSnapshot,
): Text | undefined {
  const name = spec?.storageClassName;
  if (!name || !snapshot.all(StorageClasses) || snapshot.one(StorageClasses, name)) {
    return undefined;
  }
  const other = alternative(snapshot, StorageClasses, name);
  return {
    en: `because the StorageClass ${name} doesn't exist.${other.en}`,
    es: `porque la StorageClass ${name} no existe.${other.es}`,
  };
}

/** Explains why a PersistentVolumeClaim is not bound. */
export const claim: Rule<PersistentVolumeClaim> = {
  about: [PersistentVolumeClaims],
  reads: [StorageClasses, Pods],
  explain(object, snapshot): Finding[] {
    const { storageClassName, volumeName } = object.spec ?? {};
    const phase = object.status?.phase ?? "Pending";
    const state = citeField(object, "status.phase", phase);

    if (phase === "Bound") {
      return [
        {
          severity: "fact",
          text: {
            en: `It is bound to the volume ${volumeName}.`,
            es: `Está vinculado al volumen ${volumeName}.`,
          },
          evidence: [state],
        },
      ];
    }

    if (phase === "Lost") {
      const text = {
        en: `Its volume ${volumeName} no longer exists, and its data is lost.`,
        es: `Su volumen ${volumeName} ya no existe, ni tampoco sus datos.`,
      };
      return [{ severity: "problem", text, evidence: [state] }];
    }

    const storageClass = snapshot.one(StorageClasses, storageClassName);
    const why = missingClass(object, snapshot);
    if (why) {
      const text = { en: `It has no volume, ${why.en}`, es: `No tiene volumen, ${why.es}` };
      return [
        {
          severity: "problem",
          text,
          evidence: [citeField(object, "spec.storageClassName", storageClassName)],
        },
      ];
    }

    const used = snapshot
      .all(Pods, object.metadata.namespace)
      ?.some(({ spec }) =>
        spec?.volumes?.some(
          ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === object.metadata.name,
        ),
      );
    if (storageClass?.volumeBindingMode === "WaitForFirstConsumer" && used === false) {
      const text = {
        en: "It gets a volume as soon as a pod uses it.",
        es: "Recibirá un volumen en cuanto lo use un pod.",
      };
      return [
        {
          severity: "waiting",
          text,
          evidence: [citeField(storageClass, "volumeBindingMode", "WaitForFirstConsumer")],
        },
      ];
    }

    const event = snapshot.events(object)[0];
    return [
      {
        severity: "waiting",
        text: { en: "It has no volume yet.", es: "Aún no tiene volumen." },
        evidence: [state, ...(event ? [citeEvent(event)] : [])],
      },
    ];
  },
};
