// Pods that don't get the CPU or the memory that they need.
import { type Container, quantityMilliValue } from "@flotilla/api";
import { listContainers } from "../model/application.ts";
import { omitBackground } from "./background.ts";
import { defineDiagnosis, type Hypothesis, type ObservedWorkload } from "./diagnosis.ts";
import { PROXY_SYNC_MS, selectOverlapping } from "./evidence.ts";
import { patchPods } from "./patches.ts";

const REQUEST_MILLI = 250;

/** A limit without a request is the request too. */
const getCpuMilli = ({ resources }: Container): number =>
  quantityMilliValue(resources?.requests?.["cpu"] ?? resources?.limits?.["cpu"] ?? "0");

const listModest = (workload: ObservedWorkload): Container[] =>
  listContainers(workload).filter((container) => getCpuMilli(container) < REQUEST_MILLI);

function requestCpu(workloads: readonly ObservedWorkload[]): Hypothesis {
  const names = workloads.map(({ id }) => id).join(" and ");
  const patches = workloads.map((workload) => {
    const containers = listModest(workload).map(({ name, resources }) => {
      const limit = quantityMilliValue(resources?.limits?.["cpu"] ?? `${REQUEST_MILLI}m`);
      return { name, resources: { requests: { cpu: `${Math.min(limit, REQUEST_MILLI)}m` } } };
    });
    return patchPods(workload, { containers });
  });
  return {
    change: `a higher CPU request for ${names}`,
    advice: `Let ${names} request the CPU that production's load needs. A busy node divides its CPU by the pods' requests.`,
    patches,
  };
}

export const starvedOfCpu = defineDiagnosis({
  name: "starved-of-cpu",
  explain(evidence, all) {
    const { scenario, workloads, reached, nodes, startMs } = evidence;
    if (scenario.type !== "cpu-starvation") return [];

    const listStarved = ({ pods }: ObservedWorkload) =>
      pods.filter(({ node = "" }) => nodes.includes(node));
    const killed = workloads
      .flatMap(listStarved)
      .find(({ livenessKills }) => livenessKills.some(({ atMs }) => atMs >= startMs));
    const failures = selectOverlapping(omitBackground(evidence, all), {
      fromMs: startMs,
      toMs: Infinity,
    });
    if (failures.length === 0 && !killed) return [];

    const suspects = workloads.filter((workload) =>
      listStarved(workload).some(
        (pod) => pod === killed || (failures.length > 0 && reached.includes(workload.id)),
      ),
    );
    const modest = suspects.filter((workload) => listModest(workload).length > 0);
    const names = suspects.map(({ id }) => id).join(" and ");
    const kill = killed
      ? `, and the kubelet restarted ${killed.name} because its liveness probe failed`
      : "";
    return [
      {
        workload: suspects.length === 1 ? suspects[0]?.id : undefined,
        failures,
        text: `${names} shared ${nodes.join()} with a pod that used all of its free CPU${kill}`,
        hypotheses: modest.length > 0 ? [requestCpu(modest)] : [],
        advice: "Request the CPU that production's load needs, and give probes a longer timeout.",
      },
    ];
  },
});

/**
 * Takes the failures of a pod whose memory was full, if the application has recovered from that, and
 * no other pod has gone down with it.
 */
export const outOfMemory = defineDiagnosis({
  name: "out-of-memory",
  isUnavoidable: true,
  explain({ scenario, workloads, startMs, faultEndMs, hasRecovered }, all) {
    if (scenario.type !== "memory-limit" || !hasRecovered) return [];
    const exited = workloads
      .flatMap(({ pods }) => pods)
      .filter(({ exits }) => exits.some(({ atMs }) => atMs >= startMs));
    if (exited.length > 1) return [];

    const failures = selectOverlapping(all, { fromMs: startMs, toMs: faultEndMs + PROXY_SYNC_MS });
    const text = `they failed while a pod of ${scenario.target} was at its memory limit`;
    return failures.length > 0 ? [{ failures, text }] : [];
  },
});
