import { isNotFound } from "@flotilla/api";
import { throwAll } from "../errors.ts";
import { readAll } from "../objects/found.ts";
import type { ResourceQuery } from "../objects/select.ts";
import { sortObjects } from "../print/sort.ts";
import { objectPrinter } from "./columns.ts";
import type { GetCall } from "./options.ts";

/**
 * Prints entire objects. A single named object is printed as it is, and anything else as a List.
 */
export async function printObjects(
  call: GetCall,
  requested: readonly ResourceQuery[],
): Promise<void> {
  const { flags, server } = call;
  const print = await objectPrinter(call);
  const read = await readAll(server, requested, {
    chunk: flags["sort-by"] ? 0 : flags["chunk-size"],
    subresource: flags.subresource,
  });

  const errors = flags["ignore-not-found"]
    ? read.errors.filter((error) => !isNotFound(error))
    : read.errors;
  const single = requested.length === 1 && requested[0]?.type === "one";
  if (single) throwAll(errors);
  if (read.found.length === 0 && flags["ignore-not-found"]) return throwAll(errors);

  const objects = read.found.map(({ object }) => object);
  const items =
    flags["sort-by"] && objects.length > 0
      ? sortObjects(objects, flags["sort-by"], (object) => object)
      : objects;
  call.print(
    print(
      single && objects[0]
        ? objects[0]
        : { apiVersion: "v1", items, kind: "List", metadata: { resourceVersion: "" } },
    ),
  );
  throwAll(errors);
}
