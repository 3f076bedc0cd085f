import { type ApiError, isApiError, isNotFound, type KubeObject } from "@flotilla/api";
import { hasLength } from "@flotilla/base";
import { differences, getPatchType } from "../apply/client-side.ts";
import { type Call, command } from "../command.ts";
import { CommandError, formatError, PlainError, throwAll } from "../errors.ts";
import { text } from "../flags/flag.ts";
import { parse } from "../objects/documents.ts";
import { FILE_FLAGS } from "../objects/files.ts";
import type { ResourceInfo } from "../objects/found.ts";
import { findTargets } from "../objects/targets.ts";
import { patchObject, resultPrinter, writeFlags, writeQuery } from "../objects/write.ts";
import { quote } from "../print/go-text.ts";
import { yamlText } from "../print/yaml.ts";
import { groupResource } from "../server/kinds.ts";

const FLAGS = {
  ...writeFlags("kubectl-edit"),
  ...FILE_FLAGS,
  subresource: text("Modify this subresource, such as status."),
};
type EditCall = Call<typeof FLAGS>;

const HEADER = `# Please edit the object below. Lines beginning with a '#' will be ignored,
# and an empty file will abort the edit. If an error occurs while saving this file will be
# reopened with the relevant failures.
#
`;

const withoutComments = (edited: string): string => edited.replace(/^\s*#.*\n?/gm, "");

export const edit = command({
  name: "edit",
  summary: "Change an object in an editor",
  usage: "(RESOURCE/NAME | -f FILENAME)",
  examples: [
    [
      "kubectl edit deployment web",
      "Change a deployment in the editor that EDITOR names, or in vi",
    ],
    ["KUBE_EDITOR=nano kubectl edit service web", "Another editor"],
  ],
  flags: FLAGS,
  async run(call) {
    const { found, errors } = await findTargets(call, call.args, {
      subresource: call.flags.subresource,
    });
    throwAll(errors);
    if (!hasLength(found, 1)) throw new CommandError("this kubectl edits one object at a time");
    await editUntilValid(call, found[0]);
  },
});

async function editUntilValid(call: EditCall, found: ResourceInfo): Promise<void> {
  const { env, printErr } = call;
  if (!env.edit) throw new CommandError("there is no editor here");
  const { managedFields: _, ...metadata } = found.object.metadata;
  const original = yamlText({ ...found.object, metadata });
  let edited = original;
  for (let reasons = ""; ;) {
    const before = edited;
    edited = withoutComments(await env.edit(HEADER + reasons + before));
    if (reasons !== "" && edited === before) {
      throw await abortEdit(call, edited, "Edit cancelled, no valid changes were saved.");
    }
    if (edited === original) return printErr("Edit cancelled, no changes made.\n");
    if (edited.trim() === "") return printErr("Edit cancelled, saved file was empty.\n");
    const errorComments = await save(
      call,
      found,
      { ...found.object, metadata } as KubeObject,
      edited,
    );
    if (errorComments === undefined) return;
    reasons = errorComments;
  }
}

/**
 * Returns undefined if the server accepted the change, or else the errors as comments for the
 * editor.
 */
async function save(
  call: EditCall,
  found: ResourceInfo,
  object: KubeObject,
  edited: string,
): Promise<string | undefined> {
  let desired: KubeObject;
  try {
    desired = parse(edited, "edited-file") as KubeObject;
  } catch (error) {
    return `# The edited file had a syntax error: ${formatError(error).replaceAll("\n", "\n# ")}\n#\n`;
  }

  const identity = ({ apiVersion, kind, metadata }: KubeObject) =>
    [apiVersion, kind, metadata?.name].join();
  if (identity(desired) !== identity(object)) {
    throw await abortEdit(call, edited, "At least one of apiVersion, kind and name was changed");
  }

  const report = await resultPrinter(call);
  try {
    const patch = differences({ ...found, object }, desired);
    report(
      await patchObject(
        call.server,
        found,
        getPatchType(found),
        patch,
        { ...writeQuery(call), fieldValidation: "Strict" },
        call.flags.subresource,
      ),
      "edited",
    );
    return undefined;
  } catch (error) {
    const what = `${groupResource(found.kind)} ${quote(found.name)}`;
    if (isApiError(error, "Invalid")) {
      call.printErr(`error: ${what} is invalid\n`);
      const causes = (error as ApiError).status.details?.causes ?? [];
      const lines = causes
        .map(({ field, message }) => `# * ${field}: ${message?.replaceAll("\n", "\n# ")}\n`)
        .join("");
      return `# ${what} was not valid${lines === "" ? "" : ":"}\n${lines}#\n`;
    }

    const path = await saveCopy(call, edited);
    if (isNotFound(error)) {
      call.printErr(`error: ${what} could not be found on the server\n`);
      throw new PlainError(
        `The edits you made on deleted resources have been saved to ${quote(path)}`,
        1,
        { cause: error },
      );
    }
    call.printErr(`error: ${what} could not be patched: ${formatError(error)}\n`);
    throw new PlainError(
      `You can run \`kubectl replace -f ${path}\` to try this update again.`,
      1,
      { cause: error },
    );
  }
}

async function abortEdit(call: EditCall, edited: string, why: string): Promise<CommandError> {
  call.printErr(
    `A copy of your changes has been stored to ${quote(await saveCopy(call, edited))}\n`,
  );
  return new CommandError(why);
}

async function saveCopy({ env }: EditCall, edited: string): Promise<string> {
  const path = `/tmp/kubectl-edit-${Math.floor(env.random.next() * 1e10)}.yaml`;
  await env.files.write(path, edited);
  return path;
}
