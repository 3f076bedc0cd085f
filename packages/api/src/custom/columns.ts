/**
 * Builds table columns from additionalPrinterColumns
 * (apiextensions-apiserver/pkg/registry/customresource/tableconvertor).
 */
import { parseRfc3339 } from "@flotilla/base";
import { CREATED_TEXT, nameColumn, type TableColumn } from "../define.ts";
import { humanDuration } from "../duration.ts";
import { jsonText } from "../json-text.ts";
import { deeplySorted } from "../patch/go-order.ts";
import type { Cell, Column } from "../table-types.ts";
import type { KubeObject } from "../types.ts";
import { parseJsonPath } from "./jsonpath.ts";

export interface PrinterColumn {
  name: string;
  type: string;
  jsonPath: string;
  format?: string;
  description?: string;
  priority?: number;
}

const AGE: PrinterColumn = {
  name: "Age",
  type: "date",
  jsonPath: ".metadata.creationTimestamp",
  description: CREATED_TEXT,
};

/**
 * Returns the columns before the first one whose path fails to parse. Upstream drops the later ones
 * too.
 */
export function getColumns(
  columns: readonly PrinterColumn[] | undefined,
): TableColumn<KubeObject>[] {
  const tableColumns = [nameColumn<KubeObject>()];
  for (const column of columns && columns.length > 0 ? columns : [AGE]) {
    try {
      tableColumns.push(compileColumn(column));
    } catch {
      // The parser of JSONPath throws plain errors for all malformed paths.
      break;
    }
  }
  return tableColumns;
}

/** @throws Error if the path fails to parse */
function compileColumn({
  name,
  type,
  jsonPath,
  format = "",
  description = "",
  priority = 0,
}: PrinterColumn): TableColumn<KubeObject> {
  const path = parseJsonPath(jsonPath);
  const text = description || `Custom resource definition column (in JSONPath format): ${jsonPath}`;
  const column = { name, type: type as Column["type"], format, description: text, priority };
  return { ...column, cell: (obj, nowMs) => toCell(path(obj), type, nowMs) };
}

/**
 * Returns the cell for the values at a column's path. As in upstream, it shows only the first
 * value.
 */
function toCell(found: readonly unknown[], type: string, nowMs: number): Cell {
  const [value] = found;
  if (value === undefined) return null;
  switch (type) {
    case "integer":
      return typeof value === "bigint"
        ? value
        : typeof value === "number"
          ? Math.trunc(value)
          : null;
    case "number":
      return typeof value === "number" ? value : typeof value === "bigint" ? Number(value) : null;
    case "boolean":
      return typeof value === "boolean" ? value : null;
    case "date":
      return typeof value === "string" ? ageText(value, nowMs) : null;
    default:
      return value === null ? "<no value>" : formatValue(value);
  }
}

function ageText(value: string, nowMs: number): string {
  if (value === "" || value === "null") return "<unknown>";
  const timeMs = parseRfc3339(value);
  return Number.isNaN(timeMs) ? "<invalid>" : humanDuration(nowMs - timeMs);
}

const formatValue = (value: unknown): string =>
  typeof value === "string" ? value : jsonText(deeplySorted(value));
