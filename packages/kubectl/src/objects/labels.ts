/** The flags and the logic shared by `kubectl label` and `kubectl annotate`. */
import { cloneJson, type KubeObject } from "@flotilla/api";
import { createMergePatch } from "@flotilla/api/patch/merge-patch.ts";
import type { Call } from "../command.ts";
import { CommandError } from "../errors.ts";
import { bool, text } from "../flags/flag.ts";
import { FILE_FLAGS, hasFileArguments } from "./files.ts";
import type { ResourceInfo } from "./found.ts";
import type { Pairs } from "./pairs.ts";
import { findTargets, forEach } from "./targets.ts";
import { patchObject, resultPrinter, writeFlags, writeQuery } from "./write.ts";

export const metadataFlags = (manager: string) => ({
  ...writeFlags(manager),
  ...FILE_FLAGS,
  all: bool("All objects of these types in the namespace."),
  "all-namespaces": bool("The objects of all namespaces.", "A"),
  "field-selector": text("Only objects with these fields."),
  list: bool("Show what the objects have."),
  overwrite: bool("Overwrite existing values."),
  "resource-version": text("Only change the object if this is still its version."),
  selector: text("Only objects with these labels.", "l"),
});
export type MetadataCall = Call<ReturnType<typeof metadataFlags>>;

export type MetadataField = "labels" | "annotations";

/** Returns the operation to report, such as "labeled". */
export type Outcome = (added: number, removed: number) => string;

/**
 * Checks that the flags and arguments of `label` or `annotate` are complete and don't conflict.
 * @throws CommandError if there is nothing to do
 */
export function checkMetadataFlags(
  { flags }: MetadataCall,
  resources: readonly string[],
  { set, remove }: Pairs,
  what: string,
): void {
  if (flags.list && flags.output !== "") {
    throw new CommandError("--list and --output may not be specified together");
  }
  if (flags.all && flags.selector !== "") {
    throw new CommandError("cannot set --all and --selector at the same time");
  }
  if (flags.all && flags["field-selector"] !== "") {
    throw new CommandError("cannot set --all and --field-selector at the same time");
  }
  if (resources.length === 0 && !hasFileArguments(flags)) {
    throw new CommandError(
      "one or more resources must be specified as <resource> <name> or <resource>/<name>",
    );
  }
  if (Object.keys(set).length === 0 && remove.length === 0 && !flags.list) {
    throw new CommandError(`at least one ${what} update is required`);
  }
}

/** Sets and removes labels or annotations on the selected objects, or prints them with --list. */
export async function changeMetadata(
  call: MetadataCall,
  resources: readonly string[],
  pairs: Pairs,
  {
    field,
    outcome,
    conflictError,
  }: {
    field: MetadataField;
    outcome: Outcome;
    conflictError(taken: readonly [string, string][]): CommandError;
  },
): Promise<void> {
  const { flags, server } = call;
  const targets = await findTargets(call, resources, {
    all: flags.all,
    allNamespaces: flags["all-namespaces"],
    selector: flags.selector,
    fieldSelector: flags["field-selector"],
  });
  if (!targets.single && flags["resource-version"] !== "") {
    throw new CommandError("--resource-version may only be used with a single resource");
  }

  const report = await resultPrinter(call);
  await forEach(targets, async (found) => {
    const before = new Map(Object.entries(found.object.metadata[field] ?? {}));
    const taken: [key: string, current: string][] = [];
    for (const [key, value] of Object.entries(pairs.set)) {
      const current = before.get(key);
      if (current !== undefined && current !== value) taken.push([key, current]);
    }
    if (taken.length > 0 && !flags.overwrite) throw conflictError(taken);
    if (flags.list) return printValues(call, found, targets.single, field);

    const object = withChanges(found.object, field, pairs);
    const added = Object.keys(pairs.set).filter((key) => before.get(key) !== pairs.set[key]).length;
    const removed = pairs.remove.filter((key) => before.get(key) !== undefined);
    if (field === "labels") {
      for (const key of pairs.remove) {
        if (!removed.includes(key)) call.print(`label ${JSON.stringify(key)} not found.\n`);
      }
    }

    if (flags["dry-run"] !== "client" && (field === "annotations" || added + removed.length > 0)) {
      // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
      const patch: Record<string, any> = createMergePatch(found.object, object);
      if (flags["resource-version"] !== "") {
        patch["metadata"] = { ...patch["metadata"], resourceVersion: flags["resource-version"] };
      }
      const written = await patchObject(server, found, "merge", patch, writeQuery(call));
      return report(field === "annotations" ? written : object, outcome(added, removed.length));
    }
    report(object, outcome(added, removed.length));
  });
}

function withChanges(object: KubeObject, field: MetadataField, { set, remove }: Pairs): KubeObject {
  const copy = cloneJson(object);
  const values: Record<string, string> = { ...copy.metadata[field], ...set };
  for (const key of remove) delete values[key];
  copy.metadata[field] = values;
  return copy;
}

function printValues(
  { print }: MetadataCall,
  { object, kind, name }: ResourceInfo,
  single: boolean,
  field: MetadataField,
): void {
  if (!single) print(`Listing ${field} for ${kind.kind}.${kind.group}/${name}:\n`);
  for (const [key, value] of Object.entries(object.metadata[field] ?? {})) {
    print(`${single ? "" : " "}${key}=${value}\n`);
  }
}
