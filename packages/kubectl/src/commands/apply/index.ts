import type { KubeObject } from "@flotilla/api";
import { deeplySorted } from "@flotilla/api/patch/go-order.ts";
import { applyObject } from "../../apply/client-side.ts";
import { checkPrune, PRUNE_FLAGS, prune, prunedKinds } from "../../apply/prune.ts";
import { applyOnServer } from "../../apply/server-side.ts";
import { type Call, command } from "../../command.ts";
import { CommandError, throwAll, usageError } from "../../errors.ts";
import { bool, text } from "../../flags/flag.ts";
import { FILE_FLAGS, hasFileArguments, readFiles } from "../../objects/files.ts";
import {
  printsObjects,
  resultPrinter,
  VALIDATE,
  writeFlags,
  writeQuery,
} from "../../objects/write.ts";
import { createPrinter } from "../../print/output.ts";
import { viewLastApplied } from "./view-last-applied.ts";

const FLAGS = {
  ...writeFlags("kubectl-client-side-apply"),
  ...VALIDATE,
  ...FILE_FLAGS,
  ...PRUNE_FLAGS,
  "force-conflicts": bool("With --server-side, take ownership of conflicting fields."),
  selector: text("Only the objects of the file with these labels.", "l"),
  "server-side": bool("Use server-side apply, which tracks the manager of each field."),
};
type ApplyCall = Call<typeof FLAGS>;

export const apply = command({
  name: "apply",
  summary: "Apply a configuration to a resource by file name or stdin",
  usage: "-f FILE",
  examples: [
    ["kubectl apply -f web.yaml", "The objects in a file"],
    ["kubectl apply --server-side -f web.yaml", "The same, but the server merges them"],
    [
      "kubectl apply --prune -l app=web -f web.yaml",
      "The same, and delete what was in the file before and has the label",
    ],
    ["cat web.yaml | kubectl apply -f -", "The objects in the standard input"],
  ],
  flags: FLAGS,
  subcommands: [viewLastApplied],
  async run(call) {
    const { args, path, flags, env, kinds, context } = call;
    if (args.length > 0) throw usageError(path, `Unexpected args: [${args.join(" ")}]`);
    if (!hasFileArguments(flags)) throw new CommandError("must specify one of -f and -k");
    check(call);

    const pruned = flags.prune ? await prunedKinds(call) : [];
    const { found, errors } = await readFiles(env, kinds, flags, context, flags.selector);
    if (found.length === 0 && errors.length === 0) {
      throw new CommandError("no objects passed to apply");
    }

    const report = await resultPrinter({
      ...call,
      flags: printsObjects(call) ? { ...flags, output: "" } : flags,
    });
    const objects: KubeObject[] = [];
    for (const each of found) {
      try {
        const { object, outcome } = await applyOne(call, each);
        if (object.metadata.deletionTimestamp) {
          call.printErr(
            `Warning: Detected changes to resource ${each.name} which is currently being deleted.\n`,
          );
        }
        objects.push(object);
        if (!printsObjects(call)) report(object, outcome);
      } catch (error) {
        errors.push(error);
      }
    }
    throwAll(errors);

    if (printsObjects(call)) {
      const print = await createPrinter(flags, env.files, [], "given");
      const items = objects.map(deeplySorted);
      call.print(
        print(
          items.length === 1
            ? (items[0] as object)
            : { kind: "List", apiVersion: "v1", metadata: {}, items },
        ),
      );
    }

    if (!flags.prune) return;
    const namespaces = new Set(
      found
        .filter(({ kind, namespace }) => kind.namespaced && namespace)
        .map(({ namespace }) => namespace!),
    );
    if (context.explicitNamespace) namespaces.add(context.namespace);
    await prune(call, pruned, objects, namespaces, await resultPrinter(call));
  },
});

function check({ flags }: ApplyCall): void {
  if (flags["force-conflicts"] && !flags["server-side"]) {
    throw new CommandError("--force-conflicts only works with --server-side");
  }
  if (flags["dry-run"] === "client" && flags["server-side"]) {
    throw new CommandError(
      "--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)",
    );
  }
  checkPrune(flags);
}

async function applyOne(call: ApplyCall, found: Parameters<typeof applyObject>[1]) {
  const { flags, given } = call;
  if (found.name === "" && found.object.metadata.generateName) {
    throw new CommandError(
      `from ${found.object.metadata.generateName}: cannot use generate name with apply`,
    );
  }
  const query = writeQuery(call);
  if (!flags["server-side"]) {
    // It needs no flags.
    return applyObject(call as unknown as Call, found, query, flags["dry-run"] === "client");
  }
  const fieldManager = given("field-manager") ? flags["field-manager"] : "kubectl";
  return {
    object: await applyOnServer(call, found, { ...query, fieldManager }, flags["force-conflicts"]),
    outcome: "serverside-applied",
  };
}
