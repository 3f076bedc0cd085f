import { latencies } from "../measure/latency.ts";
import { METRICS, type MetricName } from "../measure/metrics.ts";
import type { Outcome } from "../run/run-all.ts";
import { findCaveat, shortcutsText } from "./conditions.ts";
import { outputsText } from "./outputs.ts";
import { buildStory } from "./story.ts";
import { anomaliesText, workloadJson } from "./workloads.ts";
import { escapeXml } from "./writers/escape.ts";

/**
 * The machine-readable report. Times are in milliseconds; `null` means that something never
 * happened.
 */
export function toJson(outcome: Outcome, date: string): string {
  const { experiment, verdict, reasons, runs, distribution, failoverShortcuts, flags, proxyMode } =
    outcome;
  const { headline, featured } = buildStory(outcome);

  const results = runs.map(
    ({
      seed,
      metrics,
      proofs,
      lostWrites,
      findings,
      stuck,
      histories,
      workloads,
      aborted,
      load,
      events,
      roles,
      evidence,
      observations,
    }) => ({
      seed,
      metrics,
      proofs,
      lostWrites,
      findings,
      stuck,
      histories,
      workloads: workloads.map(workloadJson),
      aborted,
      load,
      latencies: latencies([observations]),
      roles: roles.map(({ name, changes }) => ({
        name,
        changes: changes.map(({ atMs, holders = null }) => ({
          ms: Math.round(atMs - observations.injectedMs),
          holders,
        })),
      })),
      events: events.map(({ atMs, text }) => ({
        ms: Math.round(atMs - observations.injectedMs),
        text,
      })),
      logs: evidence.entries.map(({ atMs, ...entry }) => ({
        ms: Math.round(atMs - observations.injectedMs),
        ...entry,
      })),
    }),
  );

  const spec = JSON.parse(JSON.stringify(experiment.spec), (_name, value) =>
    typeof value === "string" ? featured.run.redact(value) : value,
  );
  return `${JSON.stringify({ experiment: experiment.metadata.name, date, verdict, headline, caveat: findCaveat(outcome), reasons, distribution, failoverShortcuts, flags, proxyMode, blockedEgress: outcome.blockedEgress, runs: results, spec }, null, 2)}\n`;
}

/** The JUnit XML report for CI systems. Each run is a test case. */
export function toJUnit(outcome: Outcome): string {
  const { experiment, verdict, reasons, runs, distribution, failoverShortcuts, proxyMode } =
    outcome;
  const name = escapeXml(experiment.metadata.name);
  const cases = runs.map(({ seed, metrics, observations: { series, endMs } }) => {
    const seconds =
      (endMs - Math.min(endMs, ...series.flatMap(({ samples }) => samples[0]?.startMs ?? []))) /
      1000;
    const values = (Object.keys(METRICS) as MetricName[]).flatMap((metric) =>
      metrics[metric] === undefined ? [] : [`${metric}=${metrics[metric]}`],
    );
    return `    <testcase classname="${name}" name="seed ${seed}" time="${seconds.toFixed(3)}"><system-out>${escapeXml(values.join("\n"))}</system-out></testcase>`;
  });
  const kind = verdict === "failed" ? "failure" : "error";
  const details = [...reasons, anomaliesText(runs) + outputsText(runs)].join("\n").trimEnd();
  const caveat = findCaveat(outcome);
  const verdictBody = [
    verdict === "passed"
      ? ""
      : `<${kind} message="${escapeXml(verdict)}">${escapeXml(details)}</${kind}>`,
    caveat ? `<system-out>${escapeXml(caveat)}</system-out>` : "",
  ].join("");
  const verdictCase = `    <testcase classname="${name}" name="verdict"${verdictBody ? `>${verdictBody}</testcase>` : "/>"}`;
  const counts = `tests="${runs.length + 1}" failures="${verdict === "failed" ? 1 : 0}" errors="${verdict === "passed" || verdict === "failed" ? 0 : 1}"`;
  const properties = `    <properties><property name="distribution" value="${escapeXml(distribution)}"/><property name="failoverShortcuts" value="${escapeXml(shortcutsText(failoverShortcuts))}"/><property name="flags" value="${escapeXml(outcome.flags.join(", "))}"/><property name="proxyMode" value="${escapeXml(proxyMode)}"/></properties>`;
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n  <testsuite name="${name}" ${counts}>\n${[properties, ...cases, verdictCase].join("\n")}\n  </testsuite>\n</testsuites>\n`;
}
