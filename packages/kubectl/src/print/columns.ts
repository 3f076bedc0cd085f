import { zip } from "@flotilla/base";
import { CommandError } from "../errors.ts";
import { goText } from "./go-text.ts";
import { findAll, type Part, relaxedTemplate } from "./json-path/index.ts";
import { escapeTerminal } from "./table.ts";

/** The columns of -o custom-columns. */
export interface CustomColumn {
  readonly header: string;
  readonly path: readonly Part[];
}

/**
 * Parses columns such as `NAME:.metadata.name,IMAGE:.spec.containers[*].image`.
 * @throws CommandError
 */
export function parseColumns(spec: string): CustomColumn[] {
  return spec.split(",").map((part) => {
    const colon = part.indexOf(":");
    if (colon < 0) {
      throw new CommandError(
        `unexpected custom-columns spec: ${part}, expected <header>:<json-path-expr>`,
      );
    }
    return { header: part.slice(0, colon), path: relaxedTemplate(part.slice(colon + 1)) };
  });
}

/**
 * Reads columns from a file whose first line has the headers and whose second line has the paths.
 * @throws CommandError
 */
export function parseColumnFile(text: string): CustomColumn[] {
  const [headers = "", paths] = text.split("\n");
  const format =
    "Expected format is one line of space separated headers, one line of space separated column specs.";
  if (text === "") throw new CommandError(`invalid template, missing header line. ${format}`);
  if (paths === undefined) throw new CommandError(`invalid template, missing spec line. ${format}`);
  const words = (line: string) => line.split(/\s+/).filter(Boolean);
  const left = words(headers);
  const right = words(paths);
  if (left.length !== right.length) {
    throw new CommandError(
      `number of headers (${left.length}) and field specifications (${right.length}) don't match`,
    );
  }
  return zip(left, right).map(([header, path]) => ({ header, path: relaxedTemplate(path) }));
}

export const columnHeaders = (columns: readonly CustomColumn[]): string =>
  `${columns.map(({ header }) => header).join("\t")}\n`;

export const columnCells = (columns: readonly CustomColumn[], object: unknown): string =>
  `${columns.map(({ path }) => formatCell(findAll(path, object))).join("\t")}\n`;

function formatCell(found: readonly unknown[][]): string {
  const values = found.flat().map((value) => escapeTerminal(goText(value)));
  return (found[0]?.length ? values : ["<none>", ...values]).join(",");
}
