// Pods that don't come up again, although they started when the application was installed.
import { isHeadless } from "@flotilla/api";
import { listContainers } from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";
import { removesDependency } from "../model/scenario.ts";
import { findTellingLine } from "../observe/exit-logs.ts";
import {
  defineDiagnosis,
  type Evidence,
  explainEach,
  type Hypothesis,
  type ObservedWorkload,
} from "./diagnosis.ts";
import {
  describeContainer,
  describeExit,
  isReadyAt,
  isRollout,
  listLogLines,
  quoteLine,
} from "./evidence.ts";
import {
  NO_ACTION,
  patchContainer,
  patchService,
  patchWorkload,
  setStartupProbe,
} from "./patches.ts";

/** Returns the pods that should have been ready at the end of a run, but weren't. */
export const listStuckPods = (
  { hasRecovered, blocked, endMs }: Evidence,
  { pods }: ObservedWorkload,
): PodRecord[] =>
  hasRecovered && blocked.length === 0
    ? []
    : pods.filter((pod) => !pod.termination && !pod.obstacle && !isReadyAt(pod, endMs));

/** Returns when a pod was last ready, or else when the scenario began. */
const getUnreadySinceMs = ({ readyPeriods }: PodRecord, { startMs }: Evidence): number =>
  Math.max(startMs, readyPeriods.at(-1)?.toMs ?? -Infinity);

/** Returns the workloads whose pods a scenario starts. The restarts of others have other causes. */
const listStarted = ({ workloads, scenario }: Evidence): ObservedWorkload[] =>
  workloads.filter(({ id }) => id === (scenario.target ?? id) && scenario.type !== "dns-outage");

export const livenessKillsStartup = defineDiagnosis({
  name: "liveness-kills-startup",
  isBlocking: true,
  explain: (evidence, failures) =>
    explainEach(listStarted(evidence), (workload) => {
      const [kill] = listStuckPods(evidence, workload).flatMap((pod) => {
        const hasRestarted = (atMs: number) =>
          pod.createdMs >= evidence.startMs ||
          pod.exits.some((exit) => evidence.startMs <= exit.atMs && exit.atMs < atMs);
        return pod.livenessKills
          .filter(({ atMs }) => atMs > getUnreadySinceMs(pod, evidence) && hasRestarted(atMs))
          .map((each) => ({ ...each, pod }));
      });
      if (!kill) return undefined;

      const advice =
        "Add a startup probe, which holds the liveness probe back until the container has started.";
      // A patch can't reach a sidecar, which is an init container.
      const container = listContainers(workload).find(({ name }) => name === kill.container);
      const { httpGet, tcpSocket, exec, grpc } = container?.livenessProbe ?? {};
      const action = Object.fromEntries(
        Object.entries({ httpGet, tcpSocket, exec, grpc }).filter(([, value]) => value),
      );
      const patches = container && [setStartupProbe(workload, container, action)];
      return {
        workload: workload.id,
        failures: failures.filter(({ startMs }) => startMs >= kill.atMs),
        isObserved: true,
        text: `the kubelet killed ${describeContainer(workload, kill.pod, kill.container)} before it had become ready, because its liveness probe failed`,
        ...(patches
          ? { hypotheses: [{ change: "a startup probe", advice, patches }] }
          : { advice }),
      };
    }),
});

function stopOldPodFirst(workload: ObservedWorkload, evidence: Evidence): Hypothesis[] {
  if (!isRollout(evidence) || workload.kind !== "Deployment") return [];
  return [
    {
      change: "the strategy Recreate",
      advice:
        "Use the strategy Recreate, so that the old pods release their locks, ports and connections first.",
      caveat: "Each rollout then has an outage",
      patches: [patchWorkload(workload, { strategy: { type: "Recreate", rollingUpdate: null } })],
    },
  ];
}

export const crashLoop = defineDiagnosis({
  name: "crash-loop",
  isBlocking: true,
  explain: (evidence, failures) =>
    explainEach(listStarted(evidence), (workload) => {
      // An outage of a dependency consists of killing its containers.
      const { scenario, startMs, faultEndMs } = evidence;
      const sinceMs = removesDependency(scenario) ? faultEndMs : startMs;
      const listExits = ({ exits }: PodRecord) =>
        exits.filter(
          ({ atMs, container }) => atMs >= sinceMs && container === exits.at(-1)?.container,
        );
      const pod = listStuckPods(evidence, workload).find(
        (each) =>
          listExits(each).length > 1 && each.livenessKills.every(({ atMs }) => atMs < startMs),
      );
      const exit = pod?.exits.at(-1);
      if (!pod || !exit) return undefined;

      const isNew = pod.createdMs >= startMs;
      // The failures until a crashed container first tries to restart are unavoidable.
      const fromMs = isNew ? faultEndMs : (listExits(pod)[1]?.atMs ?? exit.atMs);
      return {
        workload: workload.id,
        failures: failures.filter((failure) => failure.startMs >= fromMs),
        isObserved: true,
        text: `${describeContainer(workload, pod, exit.container)} ${describeExit(exit)} each time it ${isNew ? "started" : "restarted"}, although it had started in the installation`,
        hypotheses: isNew ? stopOldPodFirst(workload, evidence) : [],
        advice: isNew
          ? "The container must be able to start beside the old pods, on the data that they have left, and before what it calls."
          : "The container must cope with what its previous run has left behind. PID, lock and socket files in a volume outlast a restart, even in an emptyDir.",
      };
    }),
});

/** Proposes the ways in which a pod could stop waiting for another that waits for it. */
function breakCycle(workload: ObservedWorkload, evidence: Evidence): Hypothesis[] {
  const { calls, scenario, startMs } = evidence;
  const hypotheses: Hypothesis[] = [];
  const running = workload.pods.filter(({ termination }) => !termination);
  if (workload.kind === "StatefulSet" && running.length < workload.replicas) {
    hypotheses.push({
      change: "podManagementPolicy: Parallel",
      advice:
        "Start all pods at once, with podManagementPolicy: Parallel. The StatefulSet has to be created again for that.",
      patches: [patchWorkload(workload, { podManagementPolicy: "Parallel" })],
    });
  }

  const headless = workload.services.filter(
    ({ spec }) => spec && isHeadless(spec) && !spec.publishNotReadyAddresses,
  );
  if (headless.length > 0) {
    hypotheses.push({
      change: "publishNotReadyAddresses on its headless Service",
      advice:
        "Set publishNotReadyAddresses on the headless Service, so that the pods find each other before they are ready.",
      patches: [
        ...headless.map(({ metadata }) =>
          patchService(workload, metadata.name, { publishNotReadyAddresses: true }),
        ),
        ...hypotheses.flatMap(({ patches }) => patches),
      ],
    });
  }

  const isMutual = calls.some(
    (call) =>
      call.from === workload.id &&
      calls.some(({ from, to }) => from === call.to && to === workload.id),
  );
  const container = listContainers(workload).find(({ readinessProbe }) => readinessProbe?.httpGet);
  if (isMutual && container) {
    const tcpSocket = { port: container.readinessProbe?.httpGet?.port };
    hypotheses.push({
      change: "a readiness probe of the port only",
      advice: "Let the readiness probe check only the pod itself, and not what calls it in turn.",
      patches: [
        patchContainer(workload, container, { readinessProbe: { ...NO_ACTION, tcpSocket } }),
      ],
    });
  }

  // The new pod may wait for a lock or a leadership that an old pod only gives up when it is replaced.
  const isNewStuck = listStuckPods(evidence, workload).some(
    ({ createdMs }) => createdMs >= startMs,
  );
  if (scenario.type === "rollout" && isNewStuck) {
    hypotheses.push(...stopOldPodFirst(workload, evidence));
  }
  return hypotheses;
}

/** Quotes what a pod has logged last since it was ready. */
function quoteLastWords(evidence: Evidence, pod: PodRecord): string {
  const period = { fromMs: getUnreadySinceMs(pod, evidence), toMs: Infinity };
  return quoteLine(findTellingLine(listLogLines(evidence, [pod], period)));
}

export const startupDeadlock = defineDiagnosis({
  name: "startup-deadlock",
  isBlocking: true,
  explain: (evidence, all) =>
    explainEach(listStarted(evidence), (workload) => {
      const pod = listStuckPods(evidence, workload).find(({ exits }) =>
        exits.every(({ atMs }) => atMs < evidence.startMs),
      );
      const hypotheses = breakCycle(workload, evidence);
      if (!pod || hypotheses.length === 0) return undefined;
      return {
        workload: workload.id,
        failures: all.filter(({ startMs }) => startMs > evidence.faultEndMs),
        text: `${pod.name} ran but didn't become ready${quoteLastWords(evidence, pod)}, and may wait for pods that wait for it`,
        hypotheses,
      };
    }).slice(0, 1),
});

/** Detects a container that has started again and keeps running, but doesn't become ready. */
export const startupHangs = defineDiagnosis({
  name: "startup-hangs",
  isBlocking: true,
  explain(evidence, all) {
    // A pod that waits for a stuck one has no flaw of its own.
    const others = [livenessKillsStartup, crashLoop, startupDeadlock];
    if (others.some(({ explain }) => explain(evidence, []).length > 0)) return [];

    const { calls, startMs, faultEndMs } = evidence;
    const stuck = listStarted(evidence).filter((each) => listStuckPods(evidence, each).length > 0);
    const waitsForOther = ({ id }: ObservedWorkload) =>
      stuck.some((other) => calls.some(({ from, to }) => from === id && to === other.id));
    const innermost = stuck.filter((workload) => !waitsForOther(workload));

    return explainEach(innermost, (workload) => {
      const pod = listStuckPods(evidence, workload).find(
        ({ createdMs, exits }) => createdMs >= startMs || exits.some(({ atMs }) => atMs >= startMs),
      );
      if (!pod) return undefined;
      return {
        workload: workload.id,
        failures: all.filter((failure) => failure.startMs > faultEndMs),
        text: `${pod.name} didn't become ready after its new start${quoteLastWords(evidence, pod)}, although it had in the installation`,
        advice:
          "The container must not wait for what its previous run has left behind, such as a lock in a database or a registration, and must retry a dependency that isn't there yet. If it is only slow, raise limits.recovery.",
      };
    });
  },
});

/** Returns whether one of these diagnoses says why a pod isn't ready. */
export const explainsStuckPods = (evidence: Evidence): boolean =>
  [livenessKillsStartup, crashLoop, startupDeadlock, startupHangs].some(
    ({ explain }) => explain(evidence, []).length > 0,
  );
