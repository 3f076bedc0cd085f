/**
 * The flags shared by `set image`, `set env` and the others, which modify objects and send the
 * difference as a patch.
 */
import { cloneJson, type KubeObject, type PodSpec } from "@flotilla/api";
import { differences } from "../../apply/client-side.ts";
import type { Call } from "../../command.ts";
import { CommandError, formatError, PlainError, throwAll } from "../../errors.ts";
import { bool, text, type Values } from "../../flags/flag.ts";
import { FILE_FLAGS, readFiles } from "../../objects/files.ts";
import type { ResourceInfo } from "../../objects/found.ts";
import { findTargets } from "../../objects/targets.ts";
import { patchObject, resultPrinter, writeFlags, writeQuery } from "../../objects/write.ts";

export const SET_FLAGS = {
  ...writeFlags("kubectl-set"),
  ...FILE_FLAGS,
  all: bool("All objects of these types in the namespace."),
  local: bool("Only change the objects in the files, without contacting the server."),
  selector: text("Only objects with these labels.", "l"),
};
type SetCall = Pick<Call, "env" | "server" | "kinds" | "namespace" | "context" | "print"> & {
  readonly flags: Values<typeof SET_FLAGS>;
};

export const ONE_RESOURCE =
  "one or more resources must be specified as <resource> <name> or <resource>/<name>";

export function checkLocal({ flags }: SetCall): void {
  if (flags.local && flags["dry-run"] === "server") {
    throw new CommandError(
      "cannot specify --local and --dry-run=server - did you mean --dry-run=client?",
    );
  }
}

export async function resolveTargets(
  call: SetCall,
  resources: readonly string[],
): Promise<readonly ResourceInfo[]> {
  const { env, kinds, flags, context } = call;
  const { found, errors } = flags.local
    ? await readFiles(env, kinds, flags, context)
    : await findTargets(call, resources, { all: flags.all, selector: flags.selector });
  throwAll(errors);
  return found;
}

export interface Change {
  /** The operation to report, such as "image updated". */
  readonly done: string;
  /** The prefix of errors, such as "failed to patch image update to pod template:". */
  readonly failure: string;
  /** Whether objects that don't change are written and reported, too. */
  readonly always?: boolean;
  /**
   * Changes a copy of the object.
   * @throws CommandError
   */
  change(object: KubeObject, found: ResourceInfo): void;
}

/** Patches each object, and reports those that changed. */
export async function changeAll(
  call: SetCall,
  targets: readonly ResourceInfo[],
  { done, failure, always, change }: Change,
): Promise<void> {
  const { flags, server } = call;
  const report = await resultPrinter(call, "declared");
  const errors: unknown[] = [];

  for (const found of targets) {
    const object = cloneJson(found.object);
    try {
      change(object, found);
    } catch (error) {
      errors.push(error);
      if (!(error instanceof PartialUpdateError)) continue;
    }

    const patch = differences(found, object);
    if (Object.keys(patch).length === 0 && !always) continue;

    if (flags.local || flags["dry-run"] === "client") {
      report(object, done);
      continue;
    }
    try {
      report(await patchObject(server, found, "strategic", patch, writeQuery(call)), done);
    } catch (error) {
      errors.push(failure === "" ? error : new CommandError(`${failure} ${formatError(error)}`));
    }
  }

  throwAll(errors);
}

/** Thrown when some of the changes failed. The others are still applied. */
export class PartialUpdateError extends PlainError {
  override name = "PartialUpdateError";
}

interface Templated extends KubeObject {
  readonly spec?: PodSpec & {
    readonly template?: { readonly spec?: PodSpec };
    readonly jobTemplate?: Templated;
  };
}

/**
 * Returns the pod spec in a workload or a pod.
 * @throws CommandError if there is none
 */
export function getPodSpec(object: KubeObject): PodSpec {
  const { spec } = object as Templated;
  if (object.kind === "Pod" && spec) return spec;
  const template = (spec?.jobTemplate ?? (object as Templated)).spec?.template?.spec;
  if (!template) {
    throw new PlainError(
      `error: ${object.kind?.toLowerCase()}s/${object.metadata.name} the object is not a pod or does not have a pod template: ${object.kind}\n`,
    );
  }
  return template;
}

/** Finds containers by name. * is a wildcard. */
export function matching<T extends { readonly name: string }>(
  containers: readonly T[] = [],
  pattern: string,
): T[] {
  const expression = new RegExp(
    `^${pattern.replace(/[.+^${}()|[\]\\]/g, "\\$&").replaceAll("*", ".*")}$`,
  );
  return containers.filter(({ name }) => expression.test(name));
}
