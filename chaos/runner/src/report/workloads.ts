// How reports show a workload's history: a summary line, and the operations of each anomaly.
import { table } from "@flotilla/base";
import { nameList } from "@flotilla/chaos-experiment";
import type { Anomaly, ClientOperation, History } from "@flotilla/checkers";
import type { ClientWorkloadResult, RunResult } from "../measure/verdict.ts";
import { escapeXml as e } from "./writers/escape.ts";
import { seconds, sentenceClass } from "./writers/html.ts";

const ROWS_IN_TEXT = 6;
const ROWS_IN_HTML = 8;
const ROWS_IN_DETAILS = 200;
const OPERATIONS_IN_JSON = 1000;
const ELEMENTS_SHOWN = 5;

/** Summarizes a workload in one line. */
export function workloadLine({
  name,
  model,
  writes,
  anomalies,
  unproven,
  toleratedLoss,
  history,
}: ClientWorkloadResult): string {
  const counts = `${writes.ok} writes acknowledged, ${writes.fail} failed, ${writes.info} with an unknown outcome`;
  const kinds = anomalies.map(({ kind }) => kind.replace("-", " ")).join(", ");
  const result = kinds
    ? `invalid ${model} (${kinds})`
    : unproven.length > 0
      ? `unchecked ${model}`
      : `valid ${model}`;
  return `${name}: ${result}; ${counts}${describeFinalReads(history)}${toleratedLoss ? `; within the limit for dataLoss, ${toleratedLoss}` : ""}`;
}

/** Says what the final read has covered. */
function describeFinalReads(history: History): string {
  const reads = history.filter(({ final, type }) => final && type === "ok");
  if (reads.length === 0) return "";

  const clients = new Set(reads.filter(({ replica }) => !replica).map(({ client }) => client)).size;
  const replicas = [
    ...new Set(reads.map(({ replica }) => replica).filter((replica) => replica !== undefined)),
  ].sort();
  const fromReplicas = replicas.length > 0 ? ` and from ${nameList(replicas)}` : " only";
  return `; read back through ${clients} client${clients === 1 ? "" : "s"}${fromReplicas}`;
}

function operationText({ f, value, type, final }: ClientOperation): string {
  const many = Array.isArray(value) && value.length > ELEMENTS_SHOWN;
  const shown = many ? `${value.length} elements` : JSON.stringify(value);
  if (f !== "read" && f !== "dequeue") return `${f} ${shown}`;
  return `${final ? "final " : ""}${f}${type === "ok" ? ` -> ${shown}` : ""}`;
}

/**
 * Returns the operations that went wrong. An anomaly's other operations are what they contradict.
 */
export function findCulprits({ kind, operations }: Anomaly): History {
  if (kind === "stale") return operations.filter(({ f }) => f === "read");
  if (kind === "not-linearizable") return operations.slice(-1);
  return kind === "two-primaries" ? [] : operations;
}

/**
 * Builds the rows of an anomaly's table: a header and at most `maxRows` operations, the first and
 * the last ones. Columns that don't help to tell them apart are left out.
 */
function buildRows(anomaly: Anomaly, maxRows: number): { cells: string[]; isCulprit?: boolean }[] {
  const { operations, kind } = anomaly;
  const culprits = new Set(findCulprits(anomaly));
  const hasKeys = operations.some(({ key }) => key !== operations[0]?.key);
  const hasServers = operations.some(({ node }) => node);
  const columns = (cells: string[]) =>
    cells.filter((_, i) => (i !== 3 || hasKeys) && (i !== 6 || hasServers));

  const row = (operation: ClientOperation) => {
    const { invokedMs, completedMs, client, key, type, error, node = "", term } = operation;
    const server = term === undefined ? node : `${node} (term ${term})`;
    const isCulprit = culprits.has(operation);
    const outcome = `${error ? `${type}: ${error}` : type}${isCulprit ? `, but ${kind.replace("-", " ")}` : ""}`;
    return {
      cells: columns([
        seconds(invokedMs),
        seconds(completedMs),
        client,
        key,
        operationText(operation),
        outcome,
        server,
      ]),
      isCulprit,
    };
  };

  const omitted = operations.length - maxRows;
  const rows =
    omitted > 1
      ? [
          ...operations.slice(0, maxRows / 2).map(row),
          { cells: [`… ${omitted} more`] },
          ...operations.slice(-maxRows / 2).map(row),
        ]
      : operations.map(row);
  return [
    { cells: columns(["Invoked", "Completed", "Client", "Key", "Operation", "Outcome", "Server"]) },
    ...rows,
  ];
}

function anomalyTable(anomaly: Anomaly): string {
  const [head = [], ...rows] = buildRows(anomaly, ROWS_IN_TEXT).map(({ cells }) => cells);
  return table([head.map((title) => title.toUpperCase()), ...rows]).trimEnd();
}

/**
 * Returns the anomalies of the first run that has any. Those of the other runs are in the HTML and
 * JSON reports.
 */
export function firstAnomalies(
  runs: readonly Pick<RunResult, "workloads">[],
): { summary: string; table: string }[] {
  const anomalies =
    runs
      .map(({ workloads }) => workloads.flatMap((workload) => workload.anomalies))
      .find(({ length }) => length > 0) ?? [];
  return anomalies.map((anomaly) => ({ summary: anomaly.summary, table: anomalyTable(anomaly) }));
}

export const anomaliesText = (runs: readonly RunResult[]): string =>
  firstAnomalies(runs)
    .map(
      (anomaly) =>
        `  ${anomaly.summary} (times count from the first fault):\n${anomaly.table.replace(/^/gm, "    ")}\n`,
    )
    .join("");

/**
 * Renders an anomaly. With `withDetails`, it adds a longer list of operations, which is collapsed.
 */
export function anomalyHtml(anomaly: Anomaly, { withDetails }: { withDetails: boolean }): string {
  const { summary, operations } = anomaly;
  const renderTable = (maxRows: number) => {
    const [head, ...rows] = buildRows(anomaly, maxRows);
    const titles = head?.cells ?? [];
    const body = rows.map(({ cells, isCulprit }) => {
      if (cells.length === 1) {
        return `<tr><td class="soft" colspan="${titles.length}">${e(cells.join())}</td></tr>`;
      }
      return `<tr>${cells.map((cell, i) => `<td${isCulprit && titles[i] === "Outcome" ? ' class="culprit"' : ""}>${e(cell)}</td>`).join("")}</tr>`;
    });
    return `<div class="wide"><table class="operations"><tr>${titles.map((title) => `<th>${title}</th>`).join("")}</tr>${body.join("")}</table></div>`;
  };
  const count =
    operations.length > ROWS_IN_DETAILS + 1
      ? `${ROWS_IN_DETAILS} of the ${operations.length}`
      : `All ${operations.length}`;
  const hasDetails = withDetails && operations.length > ROWS_IN_HTML + 1;
  const details = hasDetails
    ? `<details><summary>${count} operations</summary>${renderTable(ROWS_IN_DETAILS)}</details>`
    : "";
  const [key, ...otherKeys] = new Set(operations.map((operation) => operation.key));
  const caption =
    key && otherKeys.length === 0 ? `<p class="caption">The key is ${e(key)}.</p>` : "";
  return `<h3 class="${sentenceClass(summary)}">${e(summary)}</h3>${renderTable(ROWS_IN_HTML)}${caption}${details}`;
}

/** Returns a workload's part of the JSON report. Its history has a file of its own. */
export function workloadJson({ history, anomalies, ...rest }: ClientWorkloadResult): object {
  const bounded = anomalies.map((anomaly) => ({
    ...anomaly,
    operations: anomaly.operations.slice(0, OPERATIONS_IN_JSON),
  }));
  return { ...rest, operations: history.length, anomalies: bounded };
}

/** Formats all operations of all runs, one per line. */
export const historyLines = (runs: readonly RunResult[]): string =>
  runs
    .flatMap(({ workloads }, i) =>
      workloads.flatMap(({ name, history }) =>
        history.map(
          (operation) => `${JSON.stringify({ run: i + 1, workload: name, ...operation })}\n`,
        ),
      ),
    )
    .join("");
