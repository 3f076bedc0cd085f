// What is left when no other diagnosis applies. These only state the facts.
import { defineDiagnosis } from "./diagnosis.ts";
import { formatSeconds, isReadyAt } from "./evidence.ts";

export const unknown = defineDiagnosis({
  name: "unknown",
  explain({ scenario, workloads, startMs, endMs, faultEndMs, hasRecovered, blocked }, failures) {
    const facts: string[] = [];

    const [first] = failures.toSorted((a, b) => a.startMs - b.startMs);
    if (first) {
      const when =
        first.endMs < startMs ? "before it began" : `after ${formatSeconds(first.endMs - startMs)}`;
      facts.push(`the first failed ${when} with "${first.error}"`);
    }

    if (!hasRecovered && blocked.length === 0) {
      const unready = workloads
        .flatMap(({ pods }) => pods)
        .filter((pod) => !pod.termination && !isReadyAt(pod, endMs))
        .map(({ name }) => name);
      const waited = `${formatSeconds(endMs - faultEndMs)} after it ended`;
      if (unready.length > 0) {
        facts.push(`${unready.join(", ")} wasn't ready ${waited}`);
      } else if (first) {
        facts.push(`requests still failed ${waited}`);
      }
    }

    if (facts.length === 0) return [];
    return [
      {
        workload: scenario.target,
        failures,
        text: `the cause is unknown; ${facts.join(", and ")}. The HTML report has the logs and events`,
      },
    ];
  },
});
