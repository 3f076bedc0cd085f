import {
  findCondition,
  humanDuration,
  isPodReady,
  isPodTerminal,
  isPodTerminating,
  type Pod,
  Pods,
} from "@flotilla/api";
import { citeCondition, citeEvent, citeField } from "../evidence.ts";
import type { Finding, Rule } from "../rule.ts";
import type { ClusterSnapshot } from "../snapshot.ts";

/** Reports how long a pod has been ready, or why it is not. */
export const readiness: Rule<Pod> = {
  about: [Pods],
  reads: [],
  explain(pod, snapshot) {
    if (!pod.spec?.nodeName || isPodTerminal(pod) || isPodTerminating(pod)) return [];
    if (isPodReady(pod)) {
      const since = findCondition(pod.status?.conditions, "Ready")?.lastTransitionTime;
      const age = since ? humanDuration(snapshot.nowMs - Date.parse(since)) : undefined;
      const text = age
        ? {
            en: `It has been running and ready for ${age}.`,
            es: `Está en marcha y listo desde hace ${age}.`,
          }
        : { en: "It is running and ready.", es: "Está en marcha y listo." };
      return [{ severity: "fact", text, evidence: citeCondition(pod, "Ready") }];
    }
    const initial = initializing(pod);
    return initial.length > 0
      ? initial
      : [...unreadyContainers(pod, snapshot), ...unmetReadinessGates(pod)];
  },
};

function initializing(pod: Pod): Finding[] {
  const init = pod.status?.initContainerStatuses?.find(
    ({ state, started }) => state?.running && !started,
  );
  if (!init || findCondition(pod.status?.conditions, "Initialized")?.status !== "False") return [];
  const text = {
    en: `Its other containers start when the init container "${init.name}" has completed.`,
    es: `Sus demás contenedores arrancan cuando termine el contenedor de inicio (init) "${init.name}".`,
  };
  return [{ severity: "waiting", text, evidence: citeCondition(pod, "Initialized") }];
}

function unreadyContainers(pod: Pod, snapshot: ClusterSnapshot): Finding[] {
  const findings: Finding[] = [];
  for (const { name, ready, state } of pod.status?.containerStatuses ?? []) {
    if (ready) continue;
    const path = `status.containerStatuses[${name}]`;
    if (state?.waiting?.reason === "ContainerCreating") {
      const text = {
        en: `Container "${name}" is being created.`,
        es: `Se está creando el contenedor "${name}".`,
      };
      findings.push({
        severity: "waiting",
        text,
        evidence: [citeField(pod, `${path}.state.waiting.reason`, "ContainerCreating")],
      });
      continue;
    }

    if (!state?.running) continue;
    const failed = snapshot
      .events(pod)
      .find(
        ({ reason, message = "", involvedObject }) =>
          reason === "Unhealthy" &&
          /^(Readiness|Startup) probe/.test(message) &&
          (involvedObject.fieldPath?.includes(`{${name}}`) ?? true),
      );
    const text = failed
      ? {
          en: `Container "${name}" is running, but its probe is failing. Until it succeeds, Services send the pod no requests.`,
          es: `El contenedor "${name}" está en marcha, pero su sonda falla. Hasta que tenga éxito, los Services no envían peticiones al pod.`,
        }
      : {
          en: `Container "${name}" is running, but isn't ready yet.`,
          es: `El contenedor "${name}" está en marcha, pero aún no está listo.`,
        };

    findings.push({
      severity: failed ? "problem" : "waiting",
      text,
      evidence: [failed ? citeEvent(failed) : citeField(pod, `${path}.ready`, false)],
    });
  }
  return findings;
}

function unmetReadinessGates(pod: Pod): Finding[] {
  return (pod.spec?.readinessGates ?? [])
    .filter(
      ({ conditionType }) =>
        findCondition(pod.status?.conditions, conditionType)?.status !== "True",
    )
    .map(({ conditionType }) => ({
      severity: "waiting",
      text: {
        en: `It is not ready until its readiness gate "${conditionType}" is True.`,
        es: `Solo estará listo cuando su readiness gate "${conditionType}" sea True.`,
      },
      evidence: [
        citeField(pod, "spec.readinessGates", conditionType),
        ...citeCondition(pod, conditionType),
      ],
    }));
}
