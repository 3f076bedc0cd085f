import { table } from "@flotilla/base";
import { type Latency, latencies, type Percentiles } from "../measure/latency.ts";
import { format } from "../measure/verdict.ts";
import type { Run } from "../run/run-once.ts";
import { escapeXml as e } from "./writers/escape.ts";

const PERCENTILES = ["p50", "p90", "p95", "p99"] as const;

const milliseconds = (value: number): string =>
  `${value < 10 ? value.toFixed(1) : Math.round(value)} ms`;

const formatFailures = ({ failed, count }: Percentiles): string =>
  failed > 0 ? `${failed} (${format("errorRate", (100 * failed) / count)})` : "0";

/**
 * Returns a row for each load and period: its name, the numbers of requests and failures, and the
 * percentiles.
 */
function rows(all: readonly Latency[]): string[][] {
  const row = (name: string, found: Percentiles | undefined) =>
    found
      ? [
          [
            name,
            String(found.count),
            formatFailures(found),
            ...PERCENTILES.map((each) => milliseconds(found[each])),
          ],
        ]
      : [];
  return all.flatMap(({ load, before, after }) => [
    ...row(`${load} before the fault`, before),
    ...row(`${load} since the fault`, after),
  ]);
}

const HEADER = ["", "requests", "failed", ...PERCENTILES];

/** Formats the latency table that `flotilla chaos run` prints at the end. */
export function latencyText(runs: readonly Run[]): string {
  const found = rows(latencies(runs.map(({ observations }) => observations)));
  return found.length > 0
    ? table([HEADER.map((title) => title.toUpperCase()), ...found], "  ")
    : "";
}

export function latencyHtml(runs: readonly Run[]): string {
  const found = rows(latencies(runs.map(({ observations }) => observations)));
  if (found.length === 0) return "";
  const line = (cells: readonly string[], tag: string) =>
    `<tr>${cells.map((cell) => `<${tag}>${e(cell)}</${tag}>`).join("")}</tr>`;
  return `<h3>Requests and their latency</h3>
<div class="wide"><table>${line(HEADER, "th")}${found.map((cells) => line(cells, "td")).join("")}</table></div>`;
}
