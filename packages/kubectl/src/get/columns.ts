import { CommandError } from "../errors.ts";
import {
  type CustomColumn,
  columnCells,
  columnHeaders,
  parseColumnFile,
  parseColumns,
} from "../print/columns.ts";
import { createPrinter, getItems, type Print } from "../print/output.ts";
import { TABLE, TabWriter } from "../print/tab-writer.ts";
import type { GetCall } from "./options.ts";

const MORE_FORMATS = ["custom-columns", "custom-columns-file", "wide"];

/**
 * Returns the printer for entire objects, including the custom-columns formats of `kubectl get`.
 * @throws CommandError
 */
export async function objectPrinter({ flags, env }: GetCall): Promise<Print> {
  const columns = await readCustomColumns(flags.output, flags.template, env.files);
  if (!columns) return createPrinter(flags, env.files, MORE_FORMATS);
  const writer = new TabWriter(TABLE);
  let headers = flags["no-headers"] ? "" : columnHeaders(columns);
  return (object) => {
    const text =
      headers +
      getItems(object)
        .map((item) => columnCells(columns, item))
        .join("");
    headers = "";
    return writer.align(text);
  };
}

async function readCustomColumns(
  output: string,
  template: string,
  files: GetCall["env"]["files"],
): Promise<CustomColumn[] | undefined> {
  const [, format, inline = ""] = /^(custom-columns(?:-file)?)(?:=([\s\S]*))?$/.exec(output) ?? [];
  const spec = template || inline;
  if (format === undefined) return undefined;
  if (spec === "") {
    throw new CommandError("custom-columns format specified but no custom columns given");
  }
  if (format === "custom-columns") return parseColumns(spec);
  const bytes = await files.read(spec);
  if (!bytes) {
    throw new CommandError(
      `error reading template ${spec}, open ${spec}: no such file or directory\n`,
    );
  }
  return parseColumnFile(new TextDecoder().decode(bytes));
}
