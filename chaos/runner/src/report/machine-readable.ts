import { latencies } from "../measure/latency.ts";
import { METRICS, type MetricName } from "../measure/metrics.ts";
import type { Outcome } from "../run/run-all.ts";
import type { Run } from "../run/run-once.ts";
import { findCaveat, shortcutsText } from "./conditions.ts";
import { outputsText } from "./outputs.ts";
import { buildStory } from "./story.ts";
import { anomaliesText, workloadJson } from "./workloads.ts";
import { renderJUnit, type TestCase } from "./writers/junit.ts";

/**
 * Renders the machine-readable report. Times are in milliseconds; `null` means that something never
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
      impacts,
      lostWrites,
      problems,
      stuck,
      histories,
      workloads,
      aborted,
      load,
      events,
      roles,
      logs,
      observations,
    }) => ({
      seed,
      metrics,
      proofs: impacts,
      lostWrites,
      findings: problems,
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
      logs: logs.entries.map(({ atMs, ...entry }) => ({
        ms: Math.round(atMs - observations.injectedMs),
        ...entry,
      })),
    }),
  );

  const spec = JSON.parse(JSON.stringify(experiment.spec), (_name, value) =>
    typeof value === "string" ? featured.run.redact(value) : value,
  );
  const report = {
    experiment: experiment.metadata.name,
    date,
    verdict,
    headline,
    caveat: findCaveat(outcome),
    reasons,
    distribution,
    failoverShortcuts,
    flags,
    proxyMode,
    blockedEgress: outcome.blockedEgress,
    runs: results,
    spec,
  };
  return `${JSON.stringify(report, null, 2)}\n`;
}

/** Returns a test case that only carries a run's metrics. */
function toTestCase({ seed, metrics, observations: { series, endMs } }: Run): TestCase {
  const startMs = Math.min(endMs, ...series.map(({ samples }) => samples[0]?.startMs ?? endMs));
  const output = (Object.keys(METRICS) as MetricName[])
    .filter((metric) => metrics[metric] !== undefined)
    .map((metric) => `${metric}=${metrics[metric]}`)
    .join("\n");
  return { name: `seed ${seed}`, verdict: "passed", durationMs: endMs - startMs, output };
}

/** Renders the JUnit XML report, with a test case for each run and one for the verdict. */
export function toJUnit(outcome: Outcome): string {
  const { experiment, verdict, reasons, runs } = outcome;
  const details = [...reasons, anomaliesText(runs) + outputsText(runs)].join("\n").trimEnd();
  const verdictCase = { name: "verdict", verdict, details, output: findCaveat(outcome) };

  return renderJUnit(experiment.metadata.name, [...runs.map(toTestCase), verdictCase], {
    distribution: outcome.distribution,
    failoverShortcuts: shortcutsText(outcome.failoverShortcuts),
    flags: outcome.flags.join(", "),
    proxyMode: outcome.proxyMode,
  });
}
