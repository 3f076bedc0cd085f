import { ApiError, type KubeObject } from "@flotilla/api";
import { resourcePath } from "@flotilla/client/rest/paths.ts";
import type { Call } from "../command.ts";
import { CommandError, formatError } from "../errors.ts";
import { bool, type Flag, text } from "../flags/flag.ts";
import { quote } from "../print/go-text.ts";
import {
  createPrinter,
  formatObjectName,
  type MemberOrder,
  OUTPUT_FLAGS,
  type OutputFlags,
} from "../print/output.ts";
import type { Query, Server } from "../server/server.ts";
import { getResourcePath, type ResourceInfo } from "./found.ts";

export type DryRun = "none" | "client" | "server";

const dryRun: Flag<DryRun> = {
  initial: "none",
  shown: "'none'",
  bare: "client",
  help: "client only prints what would be sent. server submits the request without persisting it.",
  parse(value) {
    if (value === "none" || value === "client" || value === "server") return value;
    throw new CommandError(
      `Invalid dry-run value (${value}). Must be "none", "server", or "client".`,
    );
  },
};

export type Validation = "Strict" | "Warn" | "Ignore";

const validate: Flag<Validation> = {
  initial: "Strict",
  shown: "'strict'",
  bare: "strict",
  help: "How to handle unknown fields: strict rejects them, warn prints a warning, and ignore drops them.",
  parse(value) {
    if (/^(strict|1|t|true)$/i.test(value)) return "Strict";
    if (/^(ignore|0|f|false)$/i.test(value)) return "Ignore";
    if (value === "warn") return "Warn";
    throw new CommandError(
      `invalid - validate option ${quote(value)}; must be one of: strict (or true), warn, ignore (or false)`,
    );
  },
};

export const VALIDATE = { validate };

/** Returns the flags of all commands that change objects. */
export const writeFlags = (fieldManager: string) => ({
  ...OUTPUT_FLAGS,
  "dry-run": dryRun,
  "field-manager": text(
    "The name of the manager used to track field ownership.",
    undefined,
    fieldManager,
  ),
});

/** Returns the flags of commands that create objects. */
export const createFlags = (fieldManager: string) => ({
  ...writeFlags(fieldManager),
  ...VALIDATE,
  "save-config": bool("Save the configuration in an annotation, as kubectl apply does."),
});

interface WriteFlags extends OutputFlags {
  readonly "dry-run": DryRun;
  readonly "field-manager"?: string;
  readonly validate?: Validation;
}
export type WriteCall = Pick<Call, "env" | "print" | "server"> & { readonly flags: WriteFlags };

/** Returns the query parameters of a write request. */
export const writeQuery = ({ flags }: Pick<WriteCall, "flags">): Query => ({
  fieldManager: flags["field-manager"],
  fieldValidation: flags.validate,
  dryRun: flags["dry-run"] === "server" ? "All" : undefined,
});

const SUFFIXES: Record<DryRun, string> = {
  none: "",
  client: " (dry run)",
  server: " (server dry run)",
};

/** Returns a function that prints the operation on an object, or the object itself if -o is set. */
export async function resultPrinter(
  { flags, env, print }: WriteCall,
  order?: MemberOrder,
): Promise<(object: KubeObject, operation: string) => void> {
  if (flags.output === "" && flags.template === "") {
    return (object, operation) =>
      print(
        `${formatObjectName(object)}${operation === "" ? "" : ` ${operation}`}${SUFFIXES[flags["dry-run"]]}\n`,
      );
  }
  const printer = await createPrinter(flags, env.files, [], order);
  return (object) => print(printer(object));
}

/** Returns whether -o selects entire objects rather than a summary of the operation. */
export const printsObjects = ({ flags: { output } }: WriteCall): boolean =>
  output !== "" && output !== "name";

/** Adds the operation and the source file to an error. */
export function withSource(error: unknown, verb: string, source: string | undefined): unknown {
  if (!source) return error;
  const message = `error when ${verb} ${quote(source)}: ${formatError(error)}`;
  return error instanceof ApiError
    ? new ApiError({ ...error.status, message })
    : new CommandError(message);
}

export const createObject = (
  server: Server,
  { kind, namespace, object }: ResourceInfo,
  query: Query,
): Promise<KubeObject> =>
  server.request(resourcePath(kind, namespace), {
    method: "POST",
    body: withoutResourceVersion(object),
    query,
  });

/**
 * Returns an object without its resourceVersion. As in upstream, this lets users create an object
 * from the output of `kubectl get`.
 */
function withoutResourceVersion(object: KubeObject): KubeObject {
  const { resourceVersion: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}

export type PatchType = "strategic" | "merge" | "json" | "apply";
const PATCH_TYPES: Record<PatchType, string> = {
  strategic: "application/strategic-merge-patch+json",
  merge: "application/merge-patch+json",
  json: "application/json-patch+json",
  apply: "application/apply-patch+yaml",
};

export const patchObject = (
  server: Server,
  found: Omit<ResourceInfo, "object">,
  type: PatchType,
  patch: unknown,
  query: Query,
  subresource?: string,
): Promise<KubeObject> =>
  server.request(getResourcePath(found, subresource), {
    method: "PATCH",
    body: patch,
    contentType: PATCH_TYPES[type],
    query,
  });
