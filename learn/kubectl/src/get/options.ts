import type { Call } from "../command.ts";
import { bool, int, list, text } from "../flags/flag.ts";
import { FILE_FLAGS } from "../objects/files.ts";
import { OUTPUT_FLAGS } from "../print/output.ts";

export const GET_FLAGS = {
  ...OUTPUT_FLAGS,
  ...FILE_FLAGS,
  "all-namespaces": bool("Show the objects of all namespaces.", "A"),
  "chunk-size": int("How many objects are read at once. 0 means all.", 500),
  "field-selector": text("Only objects with these fields, such as status.phase=Running,metadata.name!=web."),
  "ignore-not-found": bool("Don't treat objects that don't exist as an error."),
  "label-columns": list("Show these labels as columns.", "L"),
  "no-headers": bool("Leave out the line with the names of the columns."),
  "output-watch-events": bool("With --watch, also show what happened to each object."),
  raw: text("A path on the server whose answer is printed as it is."),
  selector: text("Only objects with these labels, such as app=web,tier in (a,b).", "l"),
  "server-print": bool("Let the server choose the columns.", undefined, true),
  "show-kind": bool("Show the kind before each name."),
  "show-labels": bool("Show all labels as the last column."),
  "sort-by": text("The field by which objects are sorted, such as .metadata.creationTimestamp."),
  subresource: text("A part of the object with a path of its own: status, scale or resize."),
  watch: bool("Go on and show every change.", "w"),
  "watch-only": bool("Show changes, but not what is there already."),
};

export type GetCall = Call<typeof GET_FLAGS>;

/** Whether the output is a server-side table. */
export const isTable = ({ flags: { output, template } }: GetCall): boolean => (output === "" && template === "") || output === "wide";

export const TABLE_TYPE = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json";
