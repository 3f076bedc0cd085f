import { loadText } from "@flotilla/process";
import type { Outcome } from "../run/run-all.ts";
import type { Run } from "../run/run-once.ts";
import { escapeXml as e } from "./escape.ts";
import { type Figure, figures } from "./figures.ts";
import { headlineOf } from "./headline.ts";
import { historySection } from "./history.ts";
import { latencySection } from "./latency.ts";
import { milestones } from "./milestones.ts";
import { outputsOf } from "./outputs.ts";
import { list, page } from "./page.ts";
import { shortcutsText } from "./shortcuts.ts";
import { timeline } from "./timeline.ts";
import { workloadsSection } from "./workloads.ts";

const VERDICTS = {
  passed: "The cluster recovered within all limits.",
  failed: "The cluster did not meet the expectations.",
  inconclusive: "The experiment is inconclusive for these reasons:",
  aborted: "The experiment was aborted.",
};

/** Renders the HTML report: the verdict first, then the details. */
export function toHtml(outcome: Outcome, replay: string, date: string): string {
  const { experiment, verdict, runs } = outcome;
  const { headline, others } = headlineOf(outcome);
  const { name } = experiment.metadata;
  const description = e(experiment.spec.description ?? "");
  const measured = figures(outcome);
  return page(
    `${name}: ${headline ?? verdict}`,
    `<header class="${verdict}">
<span class="badge">${verdict.toUpperCase()}</span>
<h1>${e(headline ?? name)}</h1>
<p class="lead">${headline ? `<b>${e(name)}</b> ${description}` : `${description} ${VERDICTS[verdict]}`}</p>
${list(others)}
<div class="cards">${measured.map(card).join("")}</div>
<p class="soft">${runs.length === 1 ? "One run" : `${runs.length} runs; values are medians`}, ${durationOf(runs)} in total, on ${e(date.replace("T", " at ").replace("Z", " UTC"))}.</p>
<p class="soft">Failover shortcuts: ${e(shortcutsText(outcome.failoverShortcuts))}.</p>
</header>
${workloadsSection(runs)}
${outputSection(runs)}
<section><h2>Injected faults</h2>${faultList(runs)}</section>
${recovery(measured)}
${latencySection(runs)}
${runs.map((run, i) => runSection(run, i, runs.length)).join("\n")}
<section><h2>Reproduce</h2>
<pre>${e(replay)}</pre>
<p class="soft">The seed selects the same targets. The cluster's behavior still depends on timing.</p></section>`,
  );
}

const card = ({ label, median, limit, kept }: Figure): string =>
  `<div class="card${kept ? "" : " over"}">${e(label)}<b>${median}</b><small>${limit ? `limit ${e(limit)}` : "&nbsp;"}</small></div>`;

function outputSection(runs: readonly Run[]): string {
  const parts = outputsOf(runs).map(({ reason, output }) => `<p>${e(reason)}</p><pre>${e(output)}</pre>`);
  return parts.length > 0 ? `<section><h2>Output of failed checks</h2>${parts.join("")}</section>` : "";
}

function recovery(measured: readonly Figure[]): string {
  const chart = milestones(
    measured.map(({ name, values, limit_ms, median, spread }) => {
      return {
        name,
        values: [values],
        ...(limit_ms === undefined ? {} : { limit: limit_ms }),
        note: spread ? `${median} <small class="soft">${spread}</small>` : median,
      };
    }),
  );
  if (!chart) return "";
  return `<section><h2>Recovery times</h2><p class="soft">Measured from when the fault took effect. Each dot is a run, the line is the median, and a dashed red line is a limit. Events that never occurred have no dot.</p>${chart}</section>`;
}

function durationOf(runs: readonly Run[]): string {
  const total_ms = runs.reduce((sum, { observations: { series, end_ms } }) => {
    return sum + end_ms - Math.min(end_ms, ...series.flatMap(({ samples }) => samples[0]?.start_ms ?? []));
  }, 0);
  const seconds = Math.round(total_ms / 1000);
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** Each fault with the proof that it took effect, and in how many runs it did the same. */
function faultList(runs: readonly Run[]): string {
  const proofs = runs.flatMap((run) => run.proofs.map((proof) => ({ ...proof, run })));
  if (proofs.length === 0) return "<p>No fault was injected.</p>";
  return list(
    proofs.map(
      ({ what, effect, tookEffect }) => `${tookEffect ? "✓" : "✗ no effect:"} ${effect.includes(what) ? effect : `${what}: ${effect}`}`,
    ),
  );
}

function runSection(run: Run, index: number, count: number): string {
  const { seed, events, observations, aborted, histories, load } = run;
  const log = events.map(
    ({ at_ms, text }) => `<span></span><span>${((at_ms - observations.injected_ms) / 1000).toFixed(3)} s</span><span>${e(text)}</span>`,
  );
  return `<section>
<h2>${count > 1 ? `Run ${index + 1} of ${count}` : "Timeline"}</h2>
${aborted ? `<p>Aborted: ${e(aborted)}</p>` : ""}
${timeline(run)}
<p class="soft">Host${load.isBusy ? " was busy" : ""}: ${loadText(load)}.</p>
${historySection(histories)}
<details><summary>Everything that was seen (seed ${seed})</summary><div class="events">${log.join("")}</div></details>
</section>`;
}
