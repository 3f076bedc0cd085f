import {
  ConfigMaps,
  type KubeObject,
  type Pod,
  Pods,
  type ResourceType,
  Secrets,
} from "@flotilla/api";
import { containerStatuses } from "../containers.ts";
import { citeEvent, citeField } from "../evidence.ts";
import type { Evidence, Finding, Rule } from "../rule.ts";
import { alternative } from "../similar.ts";
import type { ClusterSnapshot } from "../snapshot.ts";

const KINDS: Record<string, ResourceType> = { configmap: ConfigMaps, secret: Secrets };

interface Missing {
  type: ResourceType<KubeObject>;
  name: string;
  evidence: Evidence;
}

/**
 * Returns the missing ConfigMaps and Secrets that a pod waits for, parsed from the kubelet's
 * messages.
 */
function findMissingObjects(pod: Pod, snapshot: ClusterSnapshot): Missing[] {
  const waiting = containerStatuses(pod)
    .filter(({ state }) => state?.waiting?.message)
    .map(({ name, state }) => {
      const { reason, message } = state?.waiting ?? {};
      const path = `status.containerStatuses[${name}].state.waiting`;
      return citeField(pod, path, `${reason}: ${message}`);
    });
  const starting = containerStatuses(pod).some(({ state }) => state?.waiting);
  const mounts = starting
    ? snapshot.events(pod).filter(({ reason }) => reason === "FailedMount")
    : [];
  const found: Missing[] = [];
  for (const evidence of [...waiting, ...mounts.map(citeEvent)]) {
    const [, kind = "", name = ""] =
      /\b(configmap|secret) "([^"]+)" not found/.exec(evidence.text) ?? [];
    const type = KINDS[kind];
    if (type) found.push({ type, name, evidence });
  }
  return [
    ...new Map(found.toReversed().map((one) => [`${one.type.kind} ${one.name}`, one])).values(),
  ];
}

/** Names the ConfigMaps and Secrets that a pod needs and that don't exist. */
export const missingObjects: Rule<Pod> = {
  about: [Pods],
  reads: [],
  explain: (pod, snapshot) =>
    findMissingObjects(pod, snapshot).map(({ type, name, evidence }): Finding => {
      const other = alternative(snapshot, type, name, pod.metadata.namespace);
      const text = {
        en: `It can't start, because it needs the ${type.kind} "${name}", which doesn't exist in its namespace.${other.en}`,
        es: `No puede arrancar, porque necesita el ${type.kind} "${name}", que no existe en su namespace.${other.es}`,
      };
      return { severity: "problem", text, evidence: [evidence] };
    }),
};

/**
 * Returns the kinds of which some pod references a missing object. These are listed only on demand,
 * because clusters have many of them and Secrets should not be read needlessly.
 */
export function missingKinds(snapshot: ClusterSnapshot): ResourceType<KubeObject>[] {
  return [
    ...new Set(
      (snapshot.all(Pods) ?? []).flatMap((pod) =>
        findMissingObjects(pod, snapshot).map(({ type }) => type),
      ),
    ),
  ];
}
