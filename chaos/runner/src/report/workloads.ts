// How reports show a workload's history: a summary line, and the operations of each anomaly.
import { table } from "@flotilla/base";
import type { Anomaly, ClientOperation } from "@flotilla/checkers";
import type { RunResult, WorkloadResult } from "../measure/verdict.ts";
import { escapeXml as e } from "./escape.ts";

const ROWS_IN_TEXT = 6;
const ROWS_IN_HTML = 40;
const OPERATIONS_IN_JSON = 1000;
const ELEMENTS_SHOWN = 5;

const seconds = (at_ms: number): string => `${(at_ms / 1000).toFixed(3)} s`;

/** Summarizes a workload in one line. */
export function workloadLine({ name, model, writes, anomalies, unproven, toleratedLoss }: WorkloadResult): string {
  const counts = `${writes.ok} writes acknowledged, ${writes.fail} failed, ${writes.info} with an unknown outcome`;
  const kinds = anomalies.map(({ kind }) => kind.replace("-", " ")).join(", ");
  const result = kinds ? `invalid ${model} (${kinds})` : unproven.length > 0 ? `unchecked ${model}` : `valid ${model}`;
  return `${name}: ${result}; ${counts}${toleratedLoss ? `; within the limit for dataLoss, ${toleratedLoss}` : ""}`;
}

function operationText({ f, value, type, final }: ClientOperation): string {
  const many = Array.isArray(value) && value.length > ELEMENTS_SHOWN;
  const shown = many ? `${value.length} elements` : JSON.stringify(value);
  if (f !== "read" && f !== "dequeue") return `${f} ${shown}`;
  return `${final ? "final " : ""}${f}${type === "ok" ? ` -> ${shown}` : ""}`;
}

/** A header and at most `rows_max` operations, the first and the last ones. */
function rowsOf({ operations }: Anomaly, rows_max: number): string[][] {
  const row = (operation: ClientOperation) => {
    const { invoked_ms, completed_ms, client, key, type, error, node = "", term } = operation;
    const server = term === undefined ? node : `${node} (term ${term})`;
    return [seconds(invoked_ms), seconds(completed_ms), client, key, operationText(operation), error ? `${type}: ${error}` : type, server];
  };
  const omitted = operations.length - rows_max;
  const rows =
    omitted > 1
      ? [...operations.slice(0, rows_max / 2).map(row), [`… ${omitted} more`], ...operations.slice(-rows_max / 2).map(row)]
      : operations.map(row);
  return [["INVOKED", "COMPLETED", "CLIENT", "KEY", "OPERATION", "OUTCOME", "SERVER"], ...rows];
}

/** The anomalies of the first run that has any. The other runs' are in the HTML and JSON reports. */
export function firstAnomalies(runs: readonly Pick<RunResult, "workloads">[]): { summary: string; table: string }[] {
  const anomalies = runs.map(({ workloads }) => workloads.flatMap((workload) => workload.anomalies)).find(({ length }) => length > 0) ?? [];
  return anomalies.map((anomaly) => ({ summary: anomaly.summary, table: table(rowsOf(anomaly, ROWS_IN_TEXT)).trimEnd() }));
}

export const anomaliesText = (runs: readonly RunResult[]): string =>
  firstAnomalies(runs)
    .map((anomaly) => `  ${anomaly.summary} (times count from the first fault):\n${anomaly.table.replace(/^/gm, "    ")}\n`)
    .join("");

/** The anomalies of all runs, for the top of the HTML report. */
export function workloadsSection(runs: readonly RunResult[]): string {
  const anomalyHtml = (anomaly: Anomaly) => {
    const [head = [], ...rows] = rowsOf(anomaly, ROWS_IN_HTML);
    const tr = (tag: string, cells: string[]) => `<tr>${cells.map((cell) => `<${tag}>${e(cell)}</${tag}>`).join("")}</tr>`;
    const body = [tr("th", head), ...rows.map((cells) => tr("td", cells))].join("");
    return `<h3>${e(anomaly.summary)}</h3><div class="wide"><table class="operations">${body}</table></div>`;
  };
  const parts = runs.flatMap(({ workloads }, i) =>
    workloads.map((workload) => {
      const run = runs.length > 1 ? `Run ${i + 1}, ` : "";
      return `<p class="soft">${run}${e(workloadLine(workload))}.</p>${workload.anomalies.map(anomalyHtml).join("")}`;
    }),
  );
  if (parts.length === 0) return "";
  return `<section><h2>What the clients observed</h2><p class="soft">Times count from the first fault.</p>${parts.join("")}</section>`;
}

/** A workload's part of the JSON report. Its history has a file of its own. */
export function workloadJson({ history, anomalies, ...rest }: WorkloadResult): object {
  const bounded = anomalies.map((anomaly) => ({ ...anomaly, operations: anomaly.operations.slice(0, OPERATIONS_IN_JSON) }));
  return { ...rest, operations: history.length, anomalies: bounded };
}

/** All operations of all runs, one per line. */
export const historyLines = (runs: readonly RunResult[]): string =>
  runs
    .flatMap(({ workloads }, i) =>
      workloads.flatMap(({ name, history }) =>
        history.map((operation) => `${JSON.stringify({ run: i + 1, workload: name, ...operation })}\n`),
      ),
    )
    .join("");
