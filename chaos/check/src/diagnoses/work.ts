// What happens to work that the application has acknowledged, but does later.
import type { PodRecord, WorkRecord } from "../model/records.ts";
import { isGraceful } from "../model/scenario.ts";
import { defineDiagnosis, type Evidence, type ObservedWorkload } from "./diagnosis.ts";
import { describeExit, formatSeconds, getShutdown, hasLostPower } from "./evidence.ts";
import { extendGrace } from "./patches.ts";

const KILLED = 137;

const describeLoss = ({ lost, acknowledged, timeoutMs }: WorkRecord): string =>
  `${lost.length} of ${acknowledged} acknowledged jobs were lost (still not done after ${formatSeconds(timeoutMs)} without progress)`;

/** Returns the pods of a workload that have stopped or lost a container during the scenario. */
const listInterrupted = ({ pods }: ObservedWorkload, evidence: Evidence): PodRecord[] =>
  pods.filter(
    (pod) =>
      pod.termination ||
      pod.exits.some(({ atMs }) => atMs >= evidence.startMs) ||
      hasLostPower(evidence, pod),
  );

/**
 * Returns the only workload that the scenario has interrupted, with its pods, if that does the work.
 * Without consumers, the workloads that get the requests do it themselves.
 */
function findConsumer(evidence: Evidence) {
  const { workloads, consumers, calls, scenario } = evidence;
  const [workload, ...others] = workloads.filter(
    (each) => listInterrupted(each, evidence).length > 0,
  );
  const pods = workload ? listInterrupted(workload, evidence) : [];
  const [pod] = pods;
  if (!workload || !pod || others.length > 0 || scenario.type.startsWith("dependency-")) {
    return undefined;
  }

  const isEntry = !calls.some(({ to }) => to === workload.id);
  const isConsumer = consumers.length > 0 ? consumers.includes(workload.id) : isEntry;
  return isConsumer ? { workload, pod } : undefined;
}

export const shutdownLosesJobs = defineDiagnosis({
  name: "shutdown-loses-jobs",
  explain(evidence) {
    const { work, scenario } = evidence;
    const consumer = findConsumer(evidence);
    if (!work?.lost.length || !consumer || !isGraceful(scenario)) return [];

    const { workload, pod } = consumer;
    const exit = pod.exits.at(-1);
    const isKilled = exit?.exitCode === KILLED;
    const afterMs = exit && exit.finishedMs - getShutdown(workload, pod).fromMs;
    const delay =
      afterMs !== undefined && afterMs < 1000
        ? "within a second of"
        : `${formatSeconds(afterMs ?? 0)} after`;
    const end = exit
      ? `${isKilled ? "was killed" : describeExit(exit)} ${delay} its SIGTERM`
      : "stopped";
    return [
      {
        workload: workload.id,
        failures: [],
        isObserved: true,
        text: `${describeLoss(work)} when ${pod.name} ${end}`,
        hypotheses: isKilled ? [extendGrace(workload)] : [],
        advice:
          "After SIGTERM, the process must take no new jobs, and finish or return those that it has. A start script must run it with exec, or wait for it. Acknowledge a job to its queue only when it is done.",
      },
    ];
  },
});

export const crashLosesJobs = defineDiagnosis({
  name: "crash-loses-jobs",
  explain(evidence) {
    const { work, scenario } = evidence;
    const consumer = findConsumer(evidence);
    if (!work?.lost.length || !consumer || isGraceful(scenario)) return [];
    return [
      {
        workload: consumer.workload.id,
        failures: [],
        isObserved: true,
        text: `${describeLoss(work)} when ${consumer.pod.name} was killed`,
        advice:
          "Keep a job in a queue until it is done, so that it is delivered again after a crash. If your queue only does that after a long time, raise processed.timeout.",
      },
    ];
  },
});

/** Reports the losses that no consumer explains on its own. */
export const lostJobs = defineDiagnosis({
  name: "lost-jobs",
  explain(evidence) {
    const { work, workloads, scenario } = evidence;
    if (!work?.lost.length || findConsumer(evidence)) return [];
    const interrupted = workloads.filter((each) => listInterrupted(each, evidence).length > 0);
    const names = interrupted.map(({ id }) => id).join(", ");
    return [
      {
        workload: scenario.target,
        failures: [],
        isObserved: scenario.target !== undefined,
        text: `${describeLoss(work)}${names && `, while pods of ${names} stopped`}`,
        advice:
          "A job must be on lasting storage before the request is acknowledged, and stay there until it is done. Look for a queue without persistence or a volume, for buffers in memory, and for consumers that drop a job after an error.",
      },
    ];
  },
});

export const duplicatedJobs = defineDiagnosis({
  name: "duplicated-jobs",
  explain({ work, scenario }) {
    if (!work?.duplicated.length) return [];
    const { duplicated, acknowledged } = work;
    return [
      {
        workload: scenario.target,
        failures: [],
        isObserved: true,
        text: `${duplicated.length} of ${acknowledged} acknowledged jobs were processed more than once, such as ${duplicated[0]}`,
        advice:
          "A queue delivers a job again if its consumer stops before it has acknowledged it. Make the job idempotent, for example with a unique key for its ID.",
      },
    ];
  },
});
