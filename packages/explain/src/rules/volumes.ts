import {
  isPodReady,
  isPodTerminal,
  isPodTerminating,
  PersistentVolumeClaims,
  type Pod,
  Pods,
} from "@flotilla/api";
import { citeEvent, citeField } from "../evidence.ts";
import type { Finding, Rule } from "../rule.ts";
import { alternative } from "../similar.ts";
import { missingClass } from "./claim.ts";

/** Reports the volumes that a pod is waiting for. */
export const volumes: Rule<Pod> = {
  about: [Pods],
  reads: [PersistentVolumeClaims],
  explain(pod, snapshot) {
    if (isPodReady(pod) || isPodTerminal(pod) || isPodTerminating(pod)) return [];
    const { namespace } = pod.metadata;
    const findings: Finding[] = [];

    for (const { name: volume, persistentVolumeClaim, ephemeral } of pod.spec?.volumes ?? []) {
      // The claim of a generic ephemeral volume is named POD-VOLUME.
      const name = ephemeral ? `${pod.metadata.name}-${volume}` : persistentVolumeClaim?.claimName;
      if (name === undefined || !snapshot.all(PersistentVolumeClaims)) continue;
      const claim = snapshot.one(PersistentVolumeClaims, name, namespace);
      const evidence = [
        citeField(pod, `spec.volumes[${volume}].persistentVolumeClaim.claimName`, name),
      ];

      if (!claim) {
        const other = alternative(snapshot, PersistentVolumeClaims, name, namespace);
        const text = {
          en: `Its volume "${volume}" needs the claim ${name}, which doesn't exist.${other.en}`,
          es: `Su volumen "${volume}" necesita la solicitud (PersistentVolumeClaim) ${name}, que no existe.${other.es}`,
        };
        findings.push({ severity: "problem", text, evidence });
      } else if (claim.status?.phase !== "Bound") {
        const why = missingClass(claim, snapshot);
        const text = {
          en: `Its volume "${volume}" is waiting for the claim ${name}, which ${why ? `can't get a volume, ${why.en}` : "has no volume yet."}`,
          es: `Su volumen "${volume}" espera a la solicitud (PersistentVolumeClaim) ${name}, que ${why ? `no puede recibir un volumen, ${why.es}` : "aún no tiene volumen."}`,
        };
        findings.push({
          severity: why ? "problem" : "waiting",
          text,
          evidence: [...evidence, citeField(claim, "status.phase", claim.status?.phase ?? "")],
          because: [claim],
        });
      }
    }

    const failed = snapshot
      .events(pod)
      .find(({ reason = "" }) => /^Failed(Mount|AttachVolume|MapVolume)$/.test(reason));
    if (failed && pod.spec?.nodeName) {
      const text = { en: "A volume can't be mounted.", es: "No se puede montar un volumen." };
      findings.push({ severity: "problem", text, evidence: [citeEvent(failed)] });
    }
    return findings;
  },
};
