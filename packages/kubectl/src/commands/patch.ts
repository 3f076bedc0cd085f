import { getSchemaName, isApiError, type KubeObject } from "@flotilla/api";
import { jsonEqual } from "@flotilla/api/json-equal.ts";
import { applyJsonPatch } from "@flotilla/api/patch/json-patch.ts";
import { applyMergePatch } from "@flotilla/api/patch/merge-patch.ts";
import { applyStrategicPatch } from "@flotilla/api/patch/strategic.ts";
import { findStruct } from "@flotilla/api/schema/schema.ts";
import { type Call, command } from "../command.ts";
import { CommandError, throwAll } from "../errors.ts";
import { bool, text } from "../flags/flag.ts";
import { parse } from "../objects/documents.ts";
import { FILE_FLAGS, readFiles } from "../objects/files.ts";
import { getApiVersion, type ResourceInfo } from "../objects/found.ts";
import { findTargets } from "../objects/targets.ts";
import {
  type PatchType,
  patchObject,
  resultPrinter,
  writeFlags,
  writeQuery,
} from "../objects/write.ts";
import { quote } from "../print/go-text.ts";

const TYPES: readonly string[] = ["json", "merge", "strategic"] satisfies PatchType[];

const FLAGS = {
  ...writeFlags("kubectl-patch"),
  ...FILE_FLAGS,
  local: bool("Only change the objects in the files, without contacting the server."),
  patch: text("The patch as JSON or YAML.", "p"),
  "patch-file": text("A file with the patch."),
  subresource: text("Modify this subresource, such as status or scale."),
  type: text("What the patch is: json, merge or strategic.", undefined, "strategic"),
};
type PatchCall = Call<typeof FLAGS>;

export const patch = command({
  name: "patch",
  summary: "Change some fields of an object",
  usage: "(-f FILENAME | TYPE NAME) [-p PATCH|--patch-file FILE]",
  examples: [
    [`kubectl patch deployment web -p '{"spec":{"replicas":3}}'`, "Three pods"],
    [
      `kubectl patch pod web-1 --type=json -p '[{"op":"remove","path":"/metadata/labels/app"}]'`,
      "Without a label",
    ],
  ],
  flags: FLAGS,
  async run(call) {
    const { flags, server, args, env, kinds, context } = call;
    check(call);
    const change = parse(flags["patch-file"] === "" ? flags.patch : await patchFile(call), "patch");
    const type = flags.type.toLowerCase() as PatchType; // `check` has validated it
    const { subresource } = flags;
    const { found, errors } = flags.local
      ? await readFiles(env, kinds, flags, context)
      : await findTargets(call, args, { subresource });
    const report = await resultPrinter(call);
    for (const each of found) {
      const local = flags.local || flags["dry-run"] === "client";
      const after = local
        ? patchLocally(each, type, change)
        : await patchObject(server, each, type, change, writeQuery(call), subresource).catch(
            (error) => {
              throw withMediaType(error, type, each);
            },
          );
      report(after, jsonEqual(each.object, after) ? "patched (no change)" : "patched");
    }
    throwAll(errors);
    if (found.length === 0) throw new CommandError("no objects passed to patch");
  },
});

function check({ flags, args }: PatchCall): void {
  if (flags.patch !== "" && flags["patch-file"] !== "") {
    throw new CommandError("cannot specify --patch and --patch-file together");
  }
  if (flags.patch === "" && flags["patch-file"] === "") {
    throw new CommandError(
      "must specify --patch or --patch-file containing the contents of the patch",
    );
  }
  if (flags.local && args.length > 0) {
    throw new CommandError("cannot specify --local and server resources");
  }
  if (flags.local && flags["dry-run"] === "server") {
    throw new CommandError(
      "cannot specify --local and --dry-run=server - did you mean --dry-run=client?",
    );
  }
  if (!TYPES.includes(flags.type.toLowerCase())) {
    throw new CommandError(`--type must be one of [${TYPES.join(" ")}], not ${quote(flags.type)}`);
  }
}

async function patchFile({ env, flags }: PatchCall): Promise<string> {
  const path = flags["patch-file"];
  const bytes = await env.files.read(path);
  if (!bytes) {
    throw new CommandError(`unable to read patch file: open ${path}: no such file or directory`);
  }
  return new TextDecoder().decode(bytes);
}

function patchLocally(
  { kind, object }: ResourceInfo,
  type: PatchType,
  change: unknown,
): KubeObject {
  if (type === "json") return applyJsonPatch(object, change) as KubeObject;
  if (type === "merge") return applyMergePatch(object, change) as KubeObject;
  const schema = findStruct(getSchemaName(kind));
  const name = `${getApiVersion(kind)}, Kind=${kind.kind}`;
  if (!schema) {
    throw new CommandError(
      `strategic merge patch is not supported for ${name} locally, try --type merge`,
    );
  }
  // It works on objects of any kind.
  return applyStrategicPatch(schema, object as never, change as never) as never;
}

/** Adds the patch type and kind to an UnsupportedMediaType error. */
function withMediaType(error: unknown, type: PatchType, { kind }: ResourceInfo): unknown {
  if (!isApiError(error, "UnsupportedMediaType")) return error;
  const media = {
    strategic: "application/strategic-merge-patch+json",
    merge: "application/merge-patch+json",
  }[type as string];
  return new CommandError(
    `${media} is not supported by ${getApiVersion(kind)}, Kind=${kind.kind}: ${error.message}`,
  );
}
