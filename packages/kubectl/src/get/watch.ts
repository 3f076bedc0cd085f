import { isNotFound, type KubeObject, type Table } from "@flotilla/api";
import { type ReadOptions, readOne, readPages } from "../objects/found.ts";
import type { ResourceQuery } from "../objects/select.ts";
import { compactJson } from "../print/json.ts";
import { TABLE, TabWriter } from "../print/tab-writer.ts";
import type { Query } from "../server/server.ts";
import { watch } from "../server/watch.ts";
import { objectPrinter } from "./columns.ts";
import { type GetCall, isTable } from "./options.ts";
import { asTable, tablePrinter, tableRequest } from "./print-tables.ts";

type Show = (object: unknown, event: string) => string;

/** Prints the current objects, then every change until the command is interrupted. */
export async function printChanges(call: GetCall, requested: ResourceQuery): Promise<void> {
  const { flags, server } = call;
  const show = await eventPrinter(call, requested);
  const request: ReadOptions = isTable(call) ? tableRequest(call) : {};
  const print = (object: unknown, event: string) => call.print(show(object, event));
  const quiet = flags["watch-only"];

  let resourceVersion = "0";
  const query: Query = { ...request.query };
  let skip = false;
  try {
    if (requested.type === "one") {
      const object = await readOne(server, requested, request);
      if (!quiet) print(object, "ADDED");
      // The watch starts with an ADDED event for the object that was just printed.
      skip = true;
    } else {
      for await (const page of readPages<Page>(server, requested, {
        ...request,
        chunk: flags["chunk-size"],
      })) {
        resourceVersion = page.metadata?.resourceVersion ?? "";
        if (!quiet) for (const object of page.items ?? [page]) print(object, "ADDED");
      }
    }
  } catch (error) {
    if (flags["ignore-not-found"] && isNotFound(error)) return;
    throw error;
  }
  for await (const { type, object } of watch(
    server,
    requested,
    { ...query, resourceVersion },
    request.accept ? { accept: request.accept } : {},
  )) {
    if (!skip) print(object, type);
    skip = false;
  }
}

interface Page {
  metadata?: { resourceVersion?: string; continue?: string };
  items?: KubeObject[];
}

async function eventPrinter(call: GetCall, { kind }: ResourceQuery): Promise<Show> {
  const withEvents = call.flags["output-watch-events"];
  if (isTable(call)) {
    const printer = tablePrinter(call, kind, { withKind: false });
    const writer = new TabWriter(TABLE);
    return (object, event) => {
      const { table } = asTable(call, kind, object as Table);
      return writer.align(printer.print(table, withEvents ? event : undefined));
    };
  }
  const print = await objectPrinter(call);
  if (!withEvents) return (object) => print(object as KubeObject);
  if (call.flags.output === "json") return (object, type) => `${compactJson({ type, object })}\n`;
  return (object, type) => print({ type, object });
}
