/** Prints the API server's Table responses for `kubectl get`. */

import type { Column, KubeObject, Table } from "@flotilla/api";
import { jsonEqual } from "@flotilla/api";
import { afterLast } from "@flotilla/base";
import { goText } from "./go-text.ts";

export interface TableOptions {
  readonly wide?: boolean;
  readonly noHeaders?: boolean;
  readonly withNamespace?: boolean;
  /** A prefix for names, such as "deployment.apps". */
  readonly kind?: string | undefined;
  readonly columnLabels?: readonly string[];
  readonly showLabels?: boolean;
}

/** Watch event types, padded to the same length so that the columns don't shift. */
const EVENTS: Record<string, string> = {
  ADDED: "ADDED   ",
  MODIFIED: "MODIFIED",
  DELETED: "DELETED ",
  ERROR: "ERROR   ",
};

/** Prints several tables of the same kind, with headers only where the columns change. */
export class TablePrinter {
  private readonly options: TableOptions;
  private columns: readonly Column[] = [];
  private printed = false;

  constructor(options: TableOptions) {
    this.options = options;
  }

  /** Returns the rows with tabs between the cells. */
  print(table: Table, event?: string): string {
    const { noHeaders } = this.options;
    const tableColumns = table.columnDefinitions ?? [];
    const rows = table.rows ?? [];
    const same = tableColumns.length === 0 || jsonEqual(tableColumns, this.columns);
    const headers = !noHeaders && !(this.printed && same) && rows.length > 0;
    if (!same) this.columns = tableColumns;
    if (rows.length > 0) this.printed = true;
    const shown = this.columns.map(({ priority }) => this.options.wide || !priority);
    const lines = rows.map((row) => [
      ...(event === undefined ? [] : [EVENTS[event] ?? event]),
      ...this.cells(row as Row, shown),
    ]);
    const head = [...(event === undefined ? [] : ["EVENT"]), ...this.headers(shown)];
    return [...(headers ? [head] : []), ...lines].map((cells) => `${cells.join("\t")}\n`).join("");
  }

  private headers(shown: readonly boolean[]): string[] {
    const { withNamespace, columnLabels = [], showLabels } = this.options;
    return [
      ...(withNamespace ? ["NAMESPACE"] : []),
      ...this.columns.filter((_, at) => shown[at]).map(({ name }) => name.toUpperCase()),
      ...columnLabels.map((label) => afterLast(label, "/").toUpperCase()),
      ...(showLabels ? ["LABELS"] : []),
    ];
  }

  private cells({ cells, object }: Row, shown: readonly boolean[]): string[] {
    const { withNamespace, kind, columnLabels = [], showLabels } = this.options;
    const { namespace = "", labels = {} } = object?.metadata ?? {};
    const name =
      kind === undefined
        ? -1
        : this.columns.findIndex(({ format, type }) => format === "name" && type === "string");
    return [
      ...(withNamespace ? [namespace] : []),
      ...[...cells.entries()]
        .filter(([at]) => shown[at])
        .map(([at, cell]) => (at === name ? `${kind}/` : "") + cellText(cell)),
      ...columnLabels.map((label) => labels[label] ?? ""),
      ...(showLabels ? [labelsText(labels)] : []),
    ];
  }
}

interface Row {
  cells: readonly unknown[];
  object: KubeObject | null;
}

/** Formats a table cell. A text with several lines is truncated after the first. */
function cellText(cell: unknown): string {
  if (cell === null || cell === undefined) return "";
  if (typeof cell !== "string") return goText(cell);
  const end = cell.search(/[\f\n\r]/);
  return escapeTerminal(end < 0 ? cell : `${cell.slice(0, end)}...`);
}

/** Escapes control characters, so that objects can't manipulate the user's terminal. */
export const escapeTerminal = (text: string): string =>
  text.replaceAll("\x1b", "^[").replaceAll("\r", "\\r");

/** Formats labels as "a=b,c=d", or as "<none>" if there are none. */
export function labelsText(labels: Readonly<Record<string, string>> | undefined): string {
  const pairs = Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`);
  return pairs.length === 0 ? "<none>" : pairs.sort().join(",");
}
