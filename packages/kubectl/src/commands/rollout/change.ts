/**
 * The shared implementation of `rollout pause`, `resume` and `restart`, which each patch a single
 * field.
 */
import type { KubeObject } from "@flotilla/api";
import type { Call, Command } from "../../command.ts";
import { CommandError, formatError, throwAll } from "../../errors.ts";
import { text } from "../../flags/flag.ts";
import { FILE_FLAGS, hasFileArguments } from "../../objects/files.ts";
import type { ResourceInfo } from "../../objects/found.ts";
import { findTargets } from "../../objects/targets.ts";
import { patchObject, resultPrinter } from "../../objects/write.ts";
import { OUTPUT_FLAGS } from "../../print/output.ts";
import { groupResource } from "../../server/kinds.ts";

const FLAGS = {
  ...OUTPUT_FLAGS,
  ...FILE_FLAGS,
  selector: text("Only objects with these labels.", "l"),
};

interface Change extends Pick<Command, "name" | "summary" | "examples"> {
  /** The operation to report, such as "paused". */
  readonly done: string;
  /** What is printed if nothing had to change. */
  readonly already?: string;
  /**
   * Returns the patch, or undefined if nothing has to change.
   * @throws CommandError if that isn't possible
   */
  patch(object: KubeObject, call: Pick<Call, "env">): object | undefined;
}

export const changeCommand = ({
  done,
  already,
  patch,
  ...definition
}: Change): Command<typeof FLAGS> => ({
  ...definition,
  usage: "(TYPE NAME | TYPE/NAME) [flags]",
  flags: FLAGS,
  async run(call) {
    const { args, flags, server, namespace } = call;
    if (args.length === 0 && !hasFileArguments(flags)) {
      throw new CommandError("required resource not specified");
    }
    const { found, errors } = await findTargets(call, args, {
      selector: flags.selector,
      selectAllByDefault: true,
    });
    if (found.length === 0 && errors.length === 0) {
      return call.printErr(`No resources found in ${namespace} namespace.\n`);
    }

    // As upstream, -o is only validated after the object has been patched.
    const report = async (object: KubeObject, what: string) =>
      (await resultPrinter({ ...call, flags: { ...flags, "dry-run": "none" } }, "declared"))(
        object,
        what,
      );

    const failed = [...errors];
    for (const each of found) {
      try {
        const change = patchFor(each, (object) => patch(object, call));
        if (!change && already) {
          await report(each.object, already);
        } else if (change) {
          await report(
            await patchObject(server, each, "strategic", change, {
              fieldManager: "kubectl-rollout",
            }),
            done,
          );
        }
      } catch (error) {
        failed.push(error);
      }
    }
    throwAll(failed);
  },
});

/**
 * Returns the patch that `make` builds for an object, and names the object in the error if it
 * fails.
 */
function patchFor(
  { kind, name, object }: ResourceInfo,
  make: (object: KubeObject) => object | undefined,
): object | undefined {
  try {
    return make(object);
  } catch (error) {
    throw new CommandError(
      `error: ${groupResource(kind)} ${JSON.stringify(name)} ${formatError(error)}`,
      1,
      { cause: error },
    );
  }
}
