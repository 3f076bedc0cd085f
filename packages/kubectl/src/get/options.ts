import type { Call } from "../command.ts";
import { bool, boolOnByDefault, int, list, text } from "../flags/flag.ts";
import { FILE_FLAGS } from "../objects/files.ts";
import { OUTPUT_FLAGS } from "../print/output.ts";

export const GET_FLAGS = {
  ...OUTPUT_FLAGS,
  ...FILE_FLAGS,
  "all-namespaces": bool("Show the objects of all namespaces.", "A"),
  "chunk-size": int("The page size of list requests. 0 disables pagination.", 500),
  "field-selector": text(
    "Only objects with these fields, such as status.phase=Running,metadata.name!=web.",
  ),
  "ignore-not-found": bool("Don't treat objects that don't exist as an error."),
  "label-columns": list("Show these labels as columns.", "L"),
  "no-headers": bool("Don't print headers."),
  "output-watch-events": bool("With --watch, also show what happened to each object."),
  raw: text("A raw URI to request from the server."),
  selector: text("Only objects with these labels, such as app=web,tier in (a,b).", "l"),
  "server-print": boolOnByDefault("Let the server choose the columns."),
  "show-kind": bool("Show the kind before each name."),
  "show-labels": bool("Show all labels as the last column."),
  "sort-by": text("The field by which objects are sorted, such as .metadata.creationTimestamp."),
  subresource: text("The subresource to get: status, scale or resize."),
  watch: bool("After listing, watch for changes.", "w"),
  "watch-only": bool("Watch for changes without listing first."),
};

export type GetCall = Call<typeof GET_FLAGS>;

/** Returns whether the output is a server-side table. */
export const isTable = ({ flags: { output, template } }: GetCall): boolean =>
  (output === "" && template === "") || output === "wide";

export const TABLE_TYPE =
  "application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json";
