// The changes to manifests that diagnoses propose. kubectl and Kustomize both accept them.
import type { Container, KubeObject, Probe } from "@flotilla/api";
import { guessProtocol } from "@flotilla/chaos-experiment";
import { listContainers, REPLACED_VOLUME_ANNOTATION, type Workload } from "../model/application.ts";
import type { Patch } from "../model/patch.ts";
import type { Hypothesis } from "./diagnosis.ts";

/** kube-proxy needs about a second to remove a pod, and load balancers need longer. */
const PRE_STOP_SECONDS = 5;
const DEFAULT_GRACE_SECONDS = 30;
const MAX_STARTUP_SECONDS = 300;

const createPatch = (
  type: Patch["type"],
  [apiVersion, kind]: [string, string],
  { name, namespace }: { name: string; namespace: string },
  spec: object,
): Patch => ({
  type,
  object: { apiVersion, kind, metadata: { name, namespace }, spec } as KubeObject,
});

export const patchWorkload = (workload: Workload, spec: object): Patch =>
  createPatch("strategic", ["apps/v1", workload.kind], workload, spec);

export const patchPods = (workload: Workload, spec: object): Patch =>
  patchWorkload(workload, { template: { spec } });

export const patchContainer = (workload: Workload, { name }: Container, fields: object): Patch =>
  patchPods(workload, { containers: [{ name, ...fields }] });

export const patchService = ({ namespace }: Workload, name: string, spec: object): Patch =>
  createPatch("strategic", ["v1", "Service"], { name, namespace }, spec);

export const getGraceSeconds = ({ object }: Workload): number =>
  Number(object.spec.template.spec?.terminationGracePeriodSeconds ?? DEFAULT_GRACE_SECONDS);

/** Returns how long a container's preStop hook sleeps, or undefined if it may do anything else. */
export function findPreStopSeconds(container: Container | undefined): number | undefined {
  const { preStop } = container?.lifecycle ?? {};
  if (!preStop) return 0;
  const command = preStop.exec?.command?.join(" ") ?? "";
  const seconds =
    preStop.sleep?.seconds ?? /^(?:\S*sh -c )?\S*sleep (\d+)s?$/.exec(command.trim())?.[1];
  return seconds === undefined ? undefined : Number(seconds);
}

/** Returns how long a preStop hook sleeps at least, whatever else it does. */
export const getSleepSeconds = (container: Container | undefined): number =>
  findPreStopSeconds(container) ??
  Number(
    /\bsleep (\d+)/.exec(container?.lifecycle?.preStop?.exec?.command?.join(" ") ?? "")?.[1] ?? 0,
  );

/** Returns the patch of a preStop hook that waits. A command that does more runs afterward. */
function buildDelay(container: Container, seconds: number): object {
  const command = container.lifecycle?.preStop?.exec?.command;
  if (command && findPreStopSeconds(container) === undefined) {
    return { exec: { command: ["sh", "-c", `sleep ${seconds}; exec "$@"`, "sh", ...command] } };
  }
  return { ...(command && { exec: null }), sleep: { seconds } };
}

/**
 * Proposes preStop hooks that delay SIGTERM for some containers. It proposes nothing if one of them
 * has a hook that sends a request, because a hook has only one action.
 * @param extraSeconds how much longer than the pod's longest hook they wait
 */
export function delayShutdown(
  workload: Workload,
  containers: readonly Container[],
  extraSeconds = PRE_STOP_SECONDS,
): Hypothesis[] {
  if (containers.some(({ lifecycle }) => lifecycle?.preStop?.httpGet)) return [];
  const all = listContainers(workload);
  const seconds = Math.max(...all.map(getSleepSeconds)) + extraSeconds;

  const graceSeconds = getGraceSeconds(workload);
  const needsGrace = graceSeconds < DEFAULT_GRACE_SECONDS || 2 * seconds > graceSeconds;
  const patch = patchPods(workload, {
    ...(needsGrace && { terminationGracePeriodSeconds: graceSeconds + extraSeconds }),
    containers: containers.map((container) => ({
      name: container.name,
      lifecycle: { preStop: buildDelay(container, seconds) },
    })),
  });

  const where = all.length > 1 ? containers.map(({ name }) => name).join(" and ") : workload.id;
  return [
    {
      change: `a preStop hook of ${seconds} s on ${where}`,
      advice: `Delay SIGTERM for ${where} with a preStop hook of ${seconds} s, so that it works until nothing is sent to it.`,
      patches: [patch],
    },
  ];
}

/**
 * Proposes preStop hooks for all containers, for a cause that they may only hide. If they help, that
 * only proves the lack of a hook if no hook already waits.
 */
export function tryHooks(workload: Workload): Hypothesis[] {
  const containers = listContainers(workload);
  const hasHook = containers.some((each) => getSleepSeconds(each) > 0);
  return delayShutdown(workload, containers).map((each) =>
    hasHook ? each : { ...each, proves: "no-prestop" },
  );
}

export const addReadinessProbe = (
  workload: Workload,
  container: Container,
  port: number,
): Hypothesis => ({
  change: `a readiness probe of port ${port}`,
  advice: "Add a readiness probe. One that requests an HTTP path is better still.",
  patches: [
    patchContainer(workload, container, {
      readinessProbe: { tcpSocket: { port }, periodSeconds: 2 },
    }),
  ],
});

/** Removes a probe's action, in a strategic merge patch. */
export const NO_ACTION = { httpGet: null, tcpSocket: null, exec: null, grpc: null };

/**
 * Returns a patch that gives a container a startup probe. Until that succeeds, the container isn't
 * ready, and its liveness probe doesn't run.
 */
export const setStartupProbe = (workload: Workload, container: Container, action: Probe): Patch =>
  patchContainer(workload, container, {
    startupProbe: {
      ...(container.startupProbe && NO_ACTION),
      ...action,
      periodSeconds: 1,
      timeoutSeconds: 5,
      failureThreshold: MAX_STARTUP_SECONDS,
    },
  });

/** The caveat of every patch that adds a replica. */
export const REPLICA_CAVEAT =
  "The requests didn't show whether two replicas work together: sessions, caches, files or scheduled jobs of their own would break that";

export const hasClaims = ({ kind, object }: Workload): boolean =>
  kind === "StatefulSet" ||
  object.metadata.annotations?.[REPLACED_VOLUME_ANNOTATION] !== undefined ||
  (object.spec.template.spec?.volumes ?? []).some((volume) => volume.persistentVolumeClaim);

/**
 * Returns whether a second replica is probably interchangeable with the first. Two copies of a
 * database would pass the check, and each have half of the data.
 */
export const isReplicable = (workload: Workload): boolean =>
  workload.kind === "Deployment" &&
  !hasClaims(workload) &&
  workload.services.every(({ spec }) =>
    spec?.ports?.every((port) => guessProtocol(port) === "http"),
  );

export function addReplica(workload: Workload): Patch[] {
  const { autoscaler, namespace } = workload;
  const patch = patchWorkload(workload, { replicas: 2 });
  if (!autoscaler) return [patch];

  const limits = { minReplicas: 2, ...(autoscaler.spec?.maxReplicas === 1 && { maxReplicas: 2 }) };
  const ref = { name: autoscaler.metadata.name, namespace };
  return [
    patch,
    createPatch("strategic", ["autoscaling/v2", "HorizontalPodAutoscaler"], ref, limits),
  ];
}

/** Creates or changes the workload's budget, so that it allows one eviction at a time. */
export function allowOneEviction(workload: Workload): Patch {
  const { budget, namespace, object } = workload;
  const type: [string, string] = ["policy/v1", "PodDisruptionBudget"];
  if (!budget) {
    return createPatch("new", type, workload, {
      maxUnavailable: 1,
      selector: object.spec.selector,
    });
  }

  const ref = { name: budget.metadata.name, namespace };
  return createPatch("strategic", type, ref, { minAvailable: null, maxUnavailable: 1 });
}

export function extendGrace(workload: Workload): Hypothesis {
  const terminationGracePeriodSeconds = Math.max(
    DEFAULT_GRACE_SECONDS,
    2 * getGraceSeconds(workload),
  );
  return {
    change: `a grace period of ${terminationGracePeriodSeconds} s`,
    advice: "Raise terminationGracePeriodSeconds above the preStop hook plus the slowest request.",
    patches: [patchPods(workload, { terminationGracePeriodSeconds })],
    minShutdownMs: 1000 * getGraceSeconds(workload),
  };
}
