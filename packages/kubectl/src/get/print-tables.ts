/** A server-side table and the kind of its objects. */

import { formatAge, isNotFound, isObject, type KubeObject, type Table } from "@flotilla/api";
import type { NonEmpty } from "@flotilla/base";
import { formatError, throwAll } from "../errors.ts";
import { readFiles } from "../objects/files.ts";
import { ofList, type ResourceInfo, readOne, readPages } from "../objects/found.ts";
import type { ResourceQuery } from "../objects/select.ts";
import { fieldNotFound, sortRows } from "../print/sort.ts";
import { TABLE, TabWriter } from "../print/tab-writer.ts";
import { TablePrinter } from "../print/table.ts";
import { groupResource, type Kind } from "../server/kinds.ts";
import { type GetCall, TABLE_TYPE } from "./options.ts";

export interface KindTable {
  readonly kind: Kind;
  readonly table: Table;
}

export async function printTables(
  call: GetCall,
  requested: readonly ResourceQuery[],
): Promise<void> {
  const { flags, namespace } = call;
  const { tables, errors } = await readTables(call, requested);
  const sortBy = flags["sort-by"];
  // As upstream, which only sorts the rows of a single table.
  if (sortBy !== "" && tables.length > 1) throw fieldNotFound(sortBy);
  const severalKinds = new Set(tables.map(({ kind }) => kind)).size > 1;
  const blocks: string[] = [];
  for (const same of groups(tables)) {
    const printer = tablePrinter(call, same[0].kind, { withKind: severalKinds });
    const rows = same.map(({ table }) => printer.print(sortTable(table, sortBy))).join("");
    if (rows !== "") blocks.push(new TabWriter(TABLE).align(rows));
  }
  if (blocks.length > 0) {
    call.print(blocks.join(flags["no-headers"] ? "" : "\n"));
  } else if (!flags["ignore-not-found"] && errors.length === 0) {
    const inOne = !flags["all-namespaces"] && tables.every(({ kind }) => kind.namespaced);
    call.printErr(
      inOne ? `No resources found in ${namespace} namespace.\n` : "No resources found\n",
    );
  }
  throwAll(errors);
}

/** Sorts a table's rows by a path. If the table can't be sorted, returns it without rows. */
function sortTable(table: Table, path: string): Table {
  try {
    return path === "" ? table : sortRows(table, path);
  } catch {
    return { ...table, rows: [] };
  }
}

export function tablePrinter(
  { flags }: GetCall,
  kind: Kind,
  { withKind }: { withKind: boolean },
): TablePrinter {
  return new TablePrinter({
    wide: flags.output === "wide",
    noHeaders: flags["no-headers"],
    withNamespace: flags["all-namespaces"] && kind.namespaced,
    kind:
      withKind || flags["show-kind"]
        ? groupResource({ resource: kind.kind.toLowerCase(), group: kind.group })
        : undefined,
    columnLabels: flags["label-columns"],
    showLabels: flags["show-labels"],
  });
}

/** Groups adjacent tables of the same kind, which share their headers and widths. */
function groups(tables: readonly KindTable[]): NonEmpty<KindTable>[] {
  const result: NonEmpty<KindTable>[] = [];
  for (const each of tables) {
    const last = result.at(-1);
    if (last?.[0]?.kind === each.kind) {
      last.push(each);
    } else {
      result.push([each]);
    }
  }
  return result;
}

async function readTables(
  call: GetCall,
  requested: readonly ResourceQuery[],
): Promise<{ tables: KindTable[]; errors: unknown[] }> {
  const { server, flags } = call;
  const tables: KindTable[] = [];
  const errors: unknown[] = [];
  for (const each of requested) {
    try {
      if (each.type === "one") {
        tables.push(await tableOfOne(call, each));
      } else {
        const chunk = flags["sort-by"] ? 0 : flags["chunk-size"];
        for await (const page of readPages<Table>(server, each, { ...tableRequest(call), chunk })) {
          tables.push(asTable(call, each.kind, page));
        }
      }
    } catch (error) {
      if (flags["ignore-not-found"] && isNotFound(error)) continue;
      if (!errors.some((other) => formatError(other) === formatError(error))) errors.push(error);
    }
  }
  return { tables, errors };
}

export const tableOfOne = async (
  call: GetCall,
  each: Omit<ResourceInfo, "object">,
): Promise<KindTable> =>
  asTable(
    call,
    each.kind,
    await readOne<Table>(call.server, each, {
      ...tableRequest(call),
      subresource: call.flags.subresource,
    }),
  );

/**
 * Returns the Accept header and the query with which to request a table. To sort by any field, the
 * server must send whole objects with the rows.
 */
export const tableRequest = ({ flags }: GetCall) => ({
  accept: flags["server-print"] ? TABLE_TYPE : undefined,
  query: flags["sort-by"] && flags["server-print"] ? { includeObject: "Object" } : {},
});

/**
 * Returns a response as a table. If the server didn't send a table, the result only has names and
 * ages.
 */
export function asTable({ env }: GetCall, kind: Kind, response: unknown): KindTable {
  if (isObject(response) && response["kind"] === "Table") {
    return { kind, table: response as unknown as Table }; // the server's own type
  }
  const { items } = response as { items?: KubeObject[] };
  const objects = items ? items.map((item) => ofList(kind, item).object) : [response as KubeObject];

  const columnDefinitions = [
    { name: "Name", type: "string", format: "name" },
    { name: "Age", type: "string" },
  ] as const;
  const rows = objects.map((object) => ({
    cells: [
      object.metadata.name ?? "",
      formatAge(object.metadata.creationTimestamp, env.clock.now()),
    ],
    object,
  }));

  return {
    kind,
    table: {
      kind: "Table",
      apiVersion: "meta.k8s.io/v1",
      metadata: {},
      columnDefinitions: [...columnDefinitions],
      rows,
    },
  };
}

/** Returns references to the objects in the manifests, so that their live state can be fetched. */
export async function selectionsInFiles(call: GetCall): Promise<ResourceQuery[]> {
  const { env, kinds, flags, context } = call;
  const { found, errors } = await readFiles(env, kinds, flags, context);
  throwAll(errors);
  return found.map(({ kind, namespace, name }) => ({ type: "one", kind, namespace, name }));
}
