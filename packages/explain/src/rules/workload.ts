import {
  DaemonSets,
  Deployments,
  findCondition,
  isPodActive,
  isPodReady,
  type KubeObject,
  Pods,
  ReplicaSets,
  ReplicationControllers,
  StatefulSets,
} from "@flotilla/api";
import { citeCondition, citeEvent, citeField } from "../evidence.ts";
import type { Finding, Rule } from "../rule.ts";
import type { ClusterSnapshot } from "../snapshot.ts";

/** The fields that these kinds have in common. A DaemonSet counts its pods in its status. */
interface Workload extends KubeObject {
  spec?: { replicas?: number; paused?: boolean };
  status?: {
    updatedReplicas?: number;
    readyReplicas?: number;
    numberReady?: number;
    desiredNumberScheduled?: number;
    conditions?: { type: string; status: string }[];
  };
}

/** Reports how many of a workload's pods are ready, and follows the unready ones as causes. */
export const workload: Rule<Workload> = {
  about: [
    Deployments,
    StatefulSets,
    DaemonSets,
    ReplicaSets,
    ReplicationControllers,
  ] as Rule<Workload>["about"],
  reads: [ReplicaSets, Pods],
  explain(object, snapshot) {
    const { spec, status } = object;
    const daemons = object.kind === "DaemonSet";
    const desired = daemons ? (status?.desiredNumberScheduled ?? 0) : (spec?.replicas ?? 1);
    const ready = (daemons ? status?.numberReady : status?.readyReplicas) ?? 0;
    const updated = status?.updatedReplicas ?? desired;

    const findings: Finding[] = [];
    if (spec?.paused) {
      const text = {
        en: "Its rollout is paused: changes to its pod template have no effect.",
        es: "Su despliegue está en pausa: los cambios en su plantilla de pod no tienen efecto.",
      };
      const next = `kubectl rollout resume deployment ${object.metadata.name} -n ${object.metadata.namespace}`;
      findings.push({
        severity: "waiting",
        text,
        evidence: [citeField(object, "spec.paused", true)],
        next,
      });
    }

    const evidence = [
      citeField(object, daemons ? "status.numberReady" : "status.readyReplicas", ready),
    ];
    if (ready < desired) {
      const text = {
        en: `${ready} of ${desired} pods are ready.`,
        es: `Hay ${ready} de ${desired} pods listos.`,
      };
      findings.push({
        severity: stuck(object) ? "problem" : "waiting",
        text,
        evidence,
        because: causes(object, snapshot),
      });
    } else if (object.kind === "Deployment" && updated < desired) {
      const text = {
        en: `Its rollout isn't finished: ${updated} of ${desired} pods have been replaced. The old pods keep running.`,
        es: `Su despliegue no ha terminado: se han sustituido ${updated} de ${desired} pods. Los pods anteriores siguen funcionando.`,
      };
      findings.push({
        severity: "waiting",
        text,
        evidence: [citeField(object, "status.updatedReplicas", updated)],
        because: causes(object, snapshot),
      });
    } else if (desired > 0) {
      const text = {
        en: `All of its pods are ready (${ready}).`,
        es: `Todos sus pods están listos (${ready}).`,
      };
      findings.push({ severity: "fact", text, evidence });
    }

    return [...findings, ...creationFailures(object, ready < desired, snapshot)];
  },
};

const stuck = ({ status }: Workload): boolean =>
  findCondition(status?.conditions, "Progressing")?.status === "False";

/** Explains failed pod creation and stalled rollouts. */
function creationFailures(
  object: Workload,
  incomplete: boolean,
  snapshot: ClusterSnapshot,
): Finding[] {
  const findings: Finding[] = [];

  // An earlier failure no longer matters, because pods have been created since.
  const latest = snapshot
    .events(object)
    .find(({ reason }) => reason === "FailedCreate" || reason === "SuccessfulCreate");
  const failed = latest?.reason === "FailedCreate" ? latest : undefined;
  if (
    findCondition(object.status?.conditions, "ReplicaFailure")?.status === "True" ||
    (incomplete && failed)
  ) {
    const text = { en: "Pods can't be created.", es: "No se pueden crear pods." };
    findings.push({
      severity: "problem",
      text,
      evidence: [
        ...citeCondition(object, "ReplicaFailure"),
        ...(failed ? [citeEvent(failed)] : []),
      ],
    });
  }

  if (stuck(object)) {
    const text = {
      en: "Its rollout is not progressing. The old pods keep running.",
      es: "Su despliegue no avanza. Los pods anteriores siguen funcionando.",
    };
    const next = `kubectl rollout undo deployment ${object.metadata.name} -n ${object.metadata.namespace}`;
    findings.push({
      severity: "problem",
      text,
      evidence: citeCondition(object, "Progressing"),
      next,
    });
  }

  return findings;
}

/**
 * Returns the ReplicaSets and pods that may cause a workload's problems. A Deployment's pods belong
 * to its ReplicaSets, which may also fail to create them.
 */
const causes = (object: Workload, snapshot: ClusterSnapshot): KubeObject[] => [
  ...snapshot.owned(ReplicaSets, object).filter(({ spec }) => spec?.replicas !== 0),
  ...snapshot.owned(Pods, object).filter((pod) => isPodActive(pod) && !isPodReady(pod)),
];
