/** Writes rows as text with aligned columns, three spaces apart as in kubectl's tables. */
export function table(rows: readonly (readonly string[])[], indent = ""): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const line = (row: readonly string[]) =>
    `${indent}${row.map((cell, column) => cell.padEnd((widths[column] ?? 0) + 3)).join("")}`.trimEnd();
  return rows.map((row) => `${line(row)}\n`).join("");
}
