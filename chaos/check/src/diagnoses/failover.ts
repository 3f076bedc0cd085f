// A StatefulSet's pod is only replaced once it is gone. Callers that address its pods one by one,
// and Services that select a single pod, must use another replica meanwhile.
import type { Sample } from "@flotilla/chaos-runner";
import type { PodRecord } from "../model/records.ts";
import { isGraceful } from "../model/scenario.ts";
import { omitBackground } from "./background.ts";
import { defineDiagnosis, explainEach, type ObservedWorkload } from "./diagnosis.ts";
import {
  getShutdown,
  isReadyAt,
  listCallers,
  listConnectionsTo,
  PROXY_SYNC_MS,
  selectOverlapping,
  TOLERANCE_MS,
} from "./evidence.ts";

/**
 * Returns the failures of a pod's replacement, if they began before its successor existed, and went
 * on while that started. A flaw of the shutdown or the start only explains one of these.
 */
function findAbsence(workload: ObservedWorkload, pod: PodRecord, all: readonly Sample[]) {
  const successor = workload.pods.find(
    ({ name, createdMs }) => name === pod.name && createdMs > pod.createdMs,
  );
  const readyMs = successor?.readyPeriods[0]?.fromMs;
  if (!successor || readyMs === undefined) return undefined;

  const { createdMs } = successor;
  const { fromMs } = getShutdown(workload, pod);
  const failures = selectOverlapping(all, { fromMs, toMs: readyMs + PROXY_SYNC_MS });
  const halfwayMs = (createdMs + readyMs) / 2;
  const hasSpanned =
    failures.some(({ startMs }) => startMs < createdMs + TOLERANCE_MS) &&
    failures.some(({ startMs }) => halfwayMs < startMs && startMs < readyMs);
  // Without a preStop hook, kube-proxy alone can still send connections to the old pod.
  const hasOutlastedProxies = failures.some(({ startMs }) => startMs > fromMs + PROXY_SYNC_MS);
  const other = workload.pods.find((each) => isReadyAt(each, halfwayMs));
  return hasSpanned && hasOutlastedProxies && other ? { pod, other, failures } : undefined;
}

export const noFailover = defineDiagnosis({
  name: "no-failover",
  explain(evidence, all) {
    if (!isGraceful(evidence.scenario) || !evidence.hasRecovered) return [];
    const candidates = omitBackground(evidence, all);
    const sets = evidence.workloads.filter(
      ({ id, kind }) => kind === "StatefulSet" && evidence.reached.includes(id),
    );

    return explainEach(sets, (workload) => {
      const absences = workload.pods
        .map((pod) => findAbsence(workload, pod, candidates))
        .filter((absence) => absence !== undefined);
      const [first] = absences;
      if (!first) return undefined;

      // Without a caller that has used the pod, the requests themselves went to it.
      const clients = listConnectionsTo(evidence, { pods: [first.pod] }).map(
        ({ client }) => client,
      );
      const caller = listCallers(evidence, workload.id).find(
        ({ id, pods }) =>
          evidence.reached.includes(id) && pods.some((pod) => clients.includes(pod)),
      );
      return {
        workload: (caller ?? workload).id,
        failures: [...new Set(absences.flatMap(({ failures }) => failures))],
        text: `they failed from the shutdown of ${first.pod.name} until its replacement was ready, although ${first.other.name} was ready meanwhile`,
        advice: `Clients must use another pod of ${workload.id} while one is replaced: through a Service that selects all of them, or with retries and health checks. If only one pod can do the work, it must hand that over before it exits.`,
      };
    });
  },
});
