import { zip } from "./lists.ts";

/** Writes rows as text with aligned columns, three spaces apart as in kubectl's tables. */
export function table(rows: readonly (readonly string[])[], indent = ""): string {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  const line = (row: readonly string[]) =>
    `${indent}${row.map((cell, column) => cell.padEnd((widths[column] ?? 0) + 3)).join("")}`.trimEnd();
  return rows.map((row) => `${line(row)}\n`).join("");
}

const KILO = 1000;

/** Formats a size as etcdctl does: "20 kB", "1.4 MB". */
export function siBytes(bytes: number): string {
  if (bytes < 10) return `${bytes} B`;
  const units = ["B", "kB", "MB", "GB", "TB"];
  const power = Math.min(Math.floor(Math.log(bytes) / Math.log(KILO)), units.length - 1);
  const value = Math.floor((bytes / KILO ** power) * 10 + 0.5) / 10;
  return `${value < 10 ? value.toFixed(1) : Math.ceil(value - 0.5)} ${units[power]}`;
}

/** Draws a table with a frame, as etcdctl and etcdutl do. */
export function framedTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((cell, i) => Math.max(cell.length, ...rows.map((row) => row[i]!.length)));
  const separator = `+${widths.map((width) => "-".repeat(width + 2)).join("+")}+`;
  const line = (cells: readonly string[]) => `|${cells.map((cell) => ` ${cell} `).join("|")}|`;
  const centered = zip(head, widths).map(([cell, width]) => {
    const free = width - cell.length;
    return " ".repeat(Math.floor(free / 2)) + cell + " ".repeat(Math.ceil(free / 2));
  });
  const body = rows.map((row) =>
    line(zip(row, widths).map(([cell, width]) => cell.padStart(width))),
  );
  const footer = rows.length > 0 ? [separator] : [];
  return `${[separator, line(centered), separator, ...body, ...footer].join("\n")}\n`;
}
