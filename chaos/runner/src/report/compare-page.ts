import { METRICS, type MetricName } from "../measure/metrics.ts";
import { format } from "../measure/verdict.ts";
import { compareMetric, getValues, type Result, shortcutLines } from "./compare.ts";
import { median } from "./figures.ts";
import { type Milestone, milestones } from "./milestones.ts";
import { escapeXml as e } from "./writers/escape.ts";
import { list, page } from "./writers/html.ts";

/** Shows two reports side by side, on the same axis. */
export function comparePage(
  results: readonly [Result, Result],
  names: readonly [string, string],
): string {
  const rows = (Object.keys(METRICS) as MetricName[])
    .map((name) => ({ name, a: getValues(results[0], name), b: getValues(results[1], name) }))
    .filter(({ a, b }) => a.length > 0 && b.length > 0)
    .map((row) => ({ ...row, difference: compareMetric(row.a, row.b) }));

  const real = rows.filter(({ difference }) => difference.isReal);
  const summary =
    real.length > 0
      ? real
          .map(
            ({ name, difference }) =>
              `<li><b>${METRICS[name]}</b>: ${difference.text} in ${e(names[1])}</li>`,
          )
          .join("")
      : "<li>No difference is larger than the noise between runs.</li>";

  const chart = milestones(
    rows.map(({ name, a, b, difference }): Milestone => {
      return {
        name,
        values: [a, b],
        note: `${format(name, median(a))} → ${format(name, median(b))}<br><small class="soft">${difference.text}</small>`,
      };
    }),
  );

  const [a, b] = results;
  const title =
    a.experiment === b.experiment ? a.experiment : `${a.experiment} and ${b.experiment}`;
  return page(
    `${title}: comparison`,
    `<header><span class="soft">Comparison</span><h1>${e(title)}</h1>
<p class="lead"><b style="color:var(--a)">● ${e(names[0])}</b> (${a.runs.length} runs) &nbsp; <b style="color:var(--b)">● ${e(names[1])}</b> (${b.runs.length} runs)</p>
<ul class="lead">${summary}</ul>${list(shortcutLines(results, names))}</header>
<section><h2>Recovery times</h2><p class="soft">Each dot is a run, and a line is the median. A difference counts only if every run of one is above every run of the other.</p>${chart}</section>`,
  );
}
