import { beforeFirst } from "@flotilla/base";
import type { ShortHistory } from "@flotilla/checkers";
import type { HistoryResult } from "../measure/verdict.ts";
import { escapeXml as e } from "./writers/escape.ts";
import { list } from "./writers/html.ts";

/** Summarizes the result of a history check in one line. */
export function historyLine({
  name,
  operations,
  events,
  violations,
  watches,
  undecided,
}: HistoryResult): string {
  const seen = [
    operations > 0 ? `${operations} operations` : "",
    `${events} changes seen by watches`,
  ]
    .filter(Boolean)
    .join(", ");
  const problems = [
    violations.length > 0
      ? "not linearizable"
      : undecided
        ? "not checked"
        : operations > 0
          ? "linearizable"
          : "",
    watches.length > 0
      ? "watch guarantees violated"
      : events > 0
        ? "watches complete and in order"
        : "",
  ].filter(Boolean);
  return `${name}: ${problems.join(", ")} (${seen})`;
}

/** Renders the result of each history check, and draws the shortest non-linearizable fragment. */
export function historySection(histories: readonly HistoryResult[]): string {
  const parts = histories.map((history) => {
    const problems = [
      ...history.watches,
      ...history.violations.map((violation) => beforeFirst(violation, "\n")),
      history.undecided ?? "",
    ].filter(Boolean);
    return `<p>${e(historyLine(history))}</p>${list(problems)}${history.shortest ? historyChart(history.shortest) : ""}`;
  });
  return parts.join("");
}

/**
 * Draws each operation from request to response. Only their order matters, so the points are evenly
 * spaced.
 */
function historyChart({ operations }: ShortHistory): string {
  const times = [
    ...new Set(
      operations
        .flatMap(({ callMs, returnMs }) => [callMs, returnMs])
        .filter((atMs) => atMs !== undefined),
    ),
  ].sort((a, b) => a - b);
  const position = (atMs: number) => (100 * times.indexOf(atMs)) / Math.max(1, times.length - 1);
  const rows = operations.map(({ client, callMs, returnMs, text, stuck }) => {
    const from = position(callMs);
    const width = Math.max(1, (returnMs === undefined ? 100 : position(returnMs)) - from);
    const title = returnMs === undefined ? "no response" : `${(returnMs - callMs).toFixed(1)} ms`;
    const style = stuck ? " stuck" : returnMs === undefined ? " open" : "";
    return `<div class="row${style}"><span>${e(client)}</span><div class="track"><i style="left:${from.toFixed(1)}%;width:${width.toFixed(1)}%" title="${title}"></i></div><span>${e(text)}</span></div>`;
  });
  return `<div class="ops">${rows.join("")}</div>
<p class="soft">These operations contradict each other. Each bar spans from request to response. In a linearizable history, each operation takes effect at one instant within its bar, and no choice of instants explains the response in red.</p>`;
}
