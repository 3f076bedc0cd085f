import {
  Deployments,
  isPodActive,
  isPodReady,
  matchesLabels,
  type Pod,
  Pods,
  type Service,
  Services,
  StatefulSets,
} from "@flotilla/api";
import { citeField, names } from "../evidence.ts";
import type { Finding, Rule } from "../rule.ts";
import type { ClusterSnapshot } from "../snapshot.ts";
import { portFindings } from "./service-ports.ts";

/** Reports a Service's endpoints, or explains why it has none. */
export const endpoints: Rule<Service> = {
  about: [Services],
  reads: [Pods, Deployments, StatefulSets],
  explain(service, snapshot) {
    const { selector, type, externalName } = service.spec ?? {};
    if (type === "ExternalName") {
      const text = {
        en: `It has no pods: its DNS name resolves to ${externalName}.`,
        es: `No tiene pods: el DNS responde a su nombre con ${externalName}.`,
      };
      return [
        {
          severity: "fact",
          text,
          evidence: [citeField(service, "spec.externalName", externalName)],
        },
      ];
    }

    const pods = snapshot.all(Pods, service.metadata.namespace);
    if (!selector || Object.keys(selector).length === 0 || !pods) return address(service);
    const selected = pods.filter(
      (pod) => isPodActive(pod) && matchesLabels(selector, pod.metadata.labels),
    );
    if (selected.length === 0) {
      return [noMatchingPods(service, selector, pods, snapshot), ...address(service)];
    }

    const ready = selected.filter(isPodReady);
    const readyNames = ready
      .map(({ metadata }) => metadata.name)
      .filter((name) => name !== undefined);
    const evidence = [citeField(service, "spec.selector", selector)];
    const finding: Finding =
      ready.length === 0
        ? {
            severity: "problem",
            text: {
              en: `It has no ready endpoints: none of the ${selected.length} pods that it selects is ready.`,
              es: `No tiene endpoints listos: ninguno de los ${selected.length} pods que selecciona está listo.`,
            },
            evidence,
            because: selected,
          }
        : {
            severity: "fact",
            text: {
              en: `Its requests go to ${ready.length} of ${selected.length} selected pods: ${names(readyNames)}.`,
              es: `Sus peticiones van a ${ready.length} de ${selected.length} pods seleccionados: ${names(readyNames)}.`,
            },
            evidence,
          };

    return [finding, ...portFindings(service, selected, snapshot), ...address(service)];
  },
};

function noMatchingPods(
  service: Service,
  selector: Record<string, string>,
  pods: readonly Pod[],
  snapshot: ClusterSnapshot,
): Finding {
  const evidence = [citeField(service, "spec.selector", selector)];

  const { namespace } = service.metadata;
  const workloads = [
    ...(snapshot.all(Deployments, namespace) ?? []),
    ...(snapshot.all(StatefulSets, namespace) ?? []),
  ];
  const scaledToZero = workloads.find(
    ({ spec }) => spec?.replicas === 0 && matchesLabels(selector, spec.template.metadata?.labels),
  );

  if (scaledToZero) {
    const name = scaledToZero.metadata.name;
    const text = {
      en: `It has no pods, because ${name} is scaled to 0.`,
      es: `No tiene pods, porque ${name} está escalado a 0.`,
    };
    return {
      severity: "fact",
      text,
      evidence: [...evidence, citeField(scaledToZero, "spec.replicas", 0)],
    };
  }

  // Listing the pods' values for the selector's keys makes a typo obvious.
  const existingLabels = Object.keys(selector).flatMap((key) =>
    pods
      .map(({ metadata }) => metadata.labels?.[key])
      .filter((value) => value !== undefined)
      .map((value) => `${key}=${value}`),
  );
  const known = [...new Set(existingLabels)].sort();
  return {
    severity: "problem",
    text: {
      en: `It has no endpoints: no pod matches its selector.${known.length > 0 ? ` Pods here have ${names(known)}.` : ""}`,
      es: `No tiene endpoints: ningún pod coincide con su selector.${known.length > 0 ? ` Los pods de aquí tienen ${names(known)}.` : ""}`,
    },
    evidence,
  };
}

function address(service: Service): Finding[] {
  if (
    service.spec?.type !== "LoadBalancer" ||
    (service.status?.loadBalancer?.ingress?.length ?? 0) > 0
  ) {
    return [];
  }
  const text = {
    en: "It is waiting for an address from a load balancer.",
    es: "Espera a que un balanceador de carga le dé una dirección.",
  };
  return [
    {
      severity: "waiting",
      text,
      evidence: [citeField(service, "status.loadBalancer", service.status?.loadBalancer ?? {})],
    },
  ];
}
