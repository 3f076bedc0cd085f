// What is left when no other diagnosis applies. It states the facts, and tries the usual remedies.
import { findServingContainer } from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";
import { isGraceful } from "../model/scenario.ts";
import {
  defineDiagnosis,
  type Evidence,
  type Hypothesis,
  type ObservedWorkload,
} from "./diagnosis.ts";
import { findTarget, formatSeconds, listConnectionsTo, quoteError } from "./evidence.ts";
import { addReadinessProbe, tryHooks } from "./patches.ts";
import { explainsStuckPods, listStuckPods } from "./restarts.ts";

function listRemedies(evidence: Evidence): Hypothesis[] {
  const workload = findTarget(evidence);
  if (!workload || !isGraceful(evidence.scenario) || !evidence.hasRecovered) return [];

  const container = findServingContainer(workload);
  const port = listConnectionsTo(evidence, workload)[0]?.port;
  const probes =
    container && port && !container.readinessProbe
      ? [addReadinessProbe(workload, container, port)]
      : [];
  return [
    ...tryHooks(workload),
    ...probes.map((each): Hypothesis => ({ ...each, proves: "no-readiness-probe" })),
  ];
}

export const unknown = defineDiagnosis({
  name: "unknown",
  explain(evidence, failures) {
    const { scenario, workloads, startMs, endMs, faultEndMs, hasRecovered, blocked } = evidence;
    const facts: string[] = [];

    const [first] = failures.toSorted((a, b) => a.startMs - b.startMs);
    if (first) {
      const when =
        first.endMs < startMs ? "before it began" : `after ${formatSeconds(first.endMs - startMs)}`;
      const pods = workloads.flatMap((workload) => workload.pods);
      const period = { fromMs: first.startMs, toMs: (failures.at(-1) ?? first).endMs };
      facts.push(
        `the first failed ${when} with "${first.error}"${quoteError(evidence, pods, period)}`,
      );
    }

    if (!hasRecovered && blocked.length === 0) {
      // A caller whose liveness probe has failed has its own finding, and may be in its backoff.
      const isExplained = ({ livenessKills }: PodRecord, { id }: ObservedWorkload) =>
        id !== (scenario.target ?? id) && livenessKills.some(({ atMs }) => atMs >= startMs);
      const unready = workloads.flatMap((workload) =>
        listStuckPods(evidence, workload).filter((pod) => !isExplained(pod, workload)),
      );
      if (!first && explainsStuckPods(evidence)) return [];
      const probe = unready.find(({ readinessFailure }) => readinessFailure)?.readinessFailure;
      const waited = `${formatSeconds(endMs - faultEndMs)} after it ended`;
      if (unready.length > 0) {
        const names = unready.map(({ name }) => name).join(", ");
        facts.push(`${names} wasn't ready ${waited}${probe ? ` (${probe})` : ""}`);
      } else if (first) {
        facts.push(`requests still failed ${waited}`);
      }
    }

    if (facts.length === 0) return [];
    return [
      {
        workload: scenario.target,
        failures,
        text: facts.join(", and "),
        hypotheses: first ? listRemedies(evidence) : [],
        advice: "The cause is unknown. The HTML report has the logs and events.",
      },
    ];
  },
});
