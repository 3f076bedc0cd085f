import { countedSamples, isFailure, seriesLabel } from "../measure/samples.ts";
import type { Run } from "../run/run-once.ts";
import { escapeXml as e } from "./writers/escape.ts";
import { seconds } from "./writers/html.ts";

const MAX_ROWS = 8;
const MAX_ERROR_LENGTH = 300;

/** Renders why the requests of loads and workloads failed, the most frequent reason first. */
export function errorsHtml({
  observations: { series, injectedMs, steadyMs },
  redact,
}: Run): string {
  const groups = series.flatMap((each) => {
    // If the steady state was never reached, the earlier errors say why.
    const counted = countedSamples(each, { steadyMs, injectedMs });
    const samples = counted.length > 0 ? counted : each.samples;
    const name = seriesLabel(each);
    const failures = each.kind === "probe" ? [] : samples.filter(isFailure);
    // Errors that only differ in a port or a duration are the same.
    return [
      ...Map.groupBy(failures, ({ error = "" }) => error.replace(/\d{4,}/g, "")).values(),
    ].map((members) => ({ name, members }));
  });

  const rows = groups
    .sort((a, b) => b.members.length - a.members.length)
    .slice(0, MAX_ROWS)
    .map(({ name, members }) => {
      const times = new Set(
        [members[0], members.at(-1)]
          .filter((sample) => sample !== undefined)
          .map(({ endMs }) => seconds(endMs - injectedMs, 1)),
      );
      const error = redact(members[0]?.error ?? "").slice(0, MAX_ERROR_LENGTH);
      return `<tr><td>${members.length}</td><td>${[...times].join(" to ")}</td><td>${e(name)}: ${e(error.toWellFormed())}</td></tr>`;
    });
  if (rows.length === 0) return "";

  const title =
    groups.length > rows.length
      ? `The ${rows.length} most frequent of ${groups.length} errors`
      : "Errors";
  return `<h3>${title}</h3><table class="errors"><tr><th>Count</th><th>When</th><th>Error</th></tr>${rows.join("")}</table>`;
}
