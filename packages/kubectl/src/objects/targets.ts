import type { Call } from "../command.ts";
import { throwAll } from "../errors.ts";
import { readArguments } from "./arguments.ts";
import { type FileOptions, hasFileArguments, readFiles } from "./files.ts";
import { type ResourceInfo, readAll, readOne } from "./found.ts";
import { type SelectOptions, select } from "./select.ts";

export interface Targets {
  readonly found: readonly ResourceInfo[];
  readonly errors: readonly unknown[];
  /** Whether the user has named exactly one object. */
  readonly single: boolean;
}

type TargetCall = Pick<Call, "env" | "server" | "kinds" | "namespace" | "context"> & {
  readonly flags: FileOptions;
};

/** Fetches the live objects that a command's arguments or manifests name. */
export async function findTargets(
  call: TargetCall,
  args: readonly string[],
  options: Omit<SelectOptions, "namespace"> = {},
): Promise<Targets> {
  const { env, server, kinds, namespace, context, flags } = call;
  if (!hasFileArguments(flags)) {
    const requested = await select(kinds, readArguments(args), { ...options, namespace });
    return {
      ...(await readAll(server, requested, { subresource: options.subresource })),
      single: requested.length === 1 && requested[0]?.type === "one",
    };
  }
  const files = await readFiles(env, kinds, flags, context);
  const found: ResourceInfo[] = [];
  const errors = [...files.errors];
  for (const each of files.found) {
    try {
      found.push({ ...each, object: await readOne(server, each) });
    } catch (error) {
      errors.push(error);
    }
  }
  return { found, errors, single: files.found.length === 1 && flags.filename[0] !== "-" };
}

/** Calls `visit` for each object, and throws the collected errors at the end. */
export async function forEach(
  { found, errors }: Targets,
  visit: (found: ResourceInfo) => Promise<void>,
): Promise<void> {
  const failed = [...errors];
  for (const each of found) {
    try {
      await visit(each);
    } catch (error) {
      failed.push(error);
    }
  }
  throwAll(failed);
}
