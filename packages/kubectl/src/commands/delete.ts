import { isApiError, isNotFound } from "@flotilla/api";
import { type Call, command } from "../command.ts";
import { CommandError, throwAll } from "../errors.ts";
import { bool, boolOnByDefault, duration, int, text } from "../flags/flag.ts";
import { readArguments } from "../objects/arguments.ts";
import { cascade, deleteObject } from "../objects/delete.ts";
import { FILE_FLAGS, hasFileArguments, readFiles, readTexts } from "../objects/files.ts";
import { type ResourceInfo, readAll } from "../objects/found.ts";
import { select } from "../objects/select.ts";
import { withSource, writeFlags } from "../objects/write.ts";
import { groupResource } from "../server/kinds.ts";
import { waitForDeletion } from "../wait/deleted.ts";

const { "dry-run": dryRun } = writeFlags("");

const FLAGS = {
  ...FILE_FLAGS,
  "dry-run": dryRun,
  all: bool("Delete all objects of these types in the namespace."),
  "all-namespaces": bool("Delete in all namespaces.", "A"),
  cascade,
  "field-selector": text("Only objects with these fields, such as status.phase=Failed."),
  force: bool("Delete at once, without waiting until a pod's node confirms it."),
  "grace-period": int("The termination grace period in seconds. -1 uses the pod's own.", -1),
  "ignore-not-found": bool("Don't treat objects that don't exist as an error."),
  now: bool("Use a grace period of one second."),
  output: text("name only prints the names of the deleted objects.", "o"),
  raw: text("A path on the server to which a DELETE request is sent."),
  selector: text("Only objects with these labels.", "l"),
  timeout: duration("How long to wait for the deletion. 0 means no timeout."),
  wait: boolOnByDefault("Wait until the objects are gone."),
};
type DeleteCall = Call<typeof FLAGS>;

export const remove = command({
  name: "delete",
  summary: "Delete objects by name, label or file",
  usage: "([-f FILE] | TYPE [(NAME… | -l label | --all)]) [flags]",
  examples: [
    ["kubectl delete pod web-1", "One pod"],
    ["kubectl delete pods,services -l app=web", "All pods and services with a label"],
    ["kubectl delete -f web.yaml", "The objects in a file"],
    ["kubectl delete pod web-1 --now", "A pod, with a grace period of one second"],
  ],
  flags: FLAGS,
  async run(call) {
    const { flags, server, env } = call;
    const graceSeconds = resolveGracePeriod(call);
    if (flags.raw !== "") {
      const [body] = !hasFileArguments(flags) ? [] : await readTexts(env, flags);
      return call.print(
        await server.requestText(flags.raw, { method: "DELETE", body: body?.text }),
      );
    }

    const { found, errors } = await targets(call);
    const deleted: { found: ResourceInfo; uid: string | undefined }[] = [];
    for (const each of found) {
      try {
        deleted.push({
          found: each,
          uid:
            flags["dry-run"] === "client"
              ? undefined
              : await deleteObject(server, each, { ...flags, graceSeconds }),
        });
        call.print(formatDeletedMessage(call, each, graceSeconds));
      } catch (error) {
        if (!(ignoresMissing(call) && isNotFound(error))) {
          errors.push(withSource(error, "deleting", each.source));
        }
      }
    }
    throwAll(errors);

    if (found.length === 0) return call.print("No resources found\n");
    if (!flags.wait || flags["dry-run"] !== "none") return;
    await waitForDeletion(call, deleted, flags.timeout).catch((error) => {
      if (!isApiError(error, "Forbidden", "MethodNotAllowed")) throw error;
    });
  },
});

/**
 * Returns whether the command ignores objects that don't exist. A bulk delete ignores objects that
 * were deleted concurrently.
 */
function ignoresMissing(call: DeleteCall): boolean {
  const { flags } = call;
  if (call.given("ignore-not-found")) return flags["ignore-not-found"];
  return flags.all || flags.selector !== "" || flags["field-selector"] !== "";
}

function resolveGracePeriod({ flags, printErr }: DeleteCall): number {
  if (flags.output !== "" && flags.output !== "name") {
    throw new CommandError(`unexpected -o output mode: ${flags.output}. We only support '-o name'`);
  }
  if (flags.now && flags["grace-period"] !== -1) {
    throw new CommandError("--now and --grace-period cannot be specified together");
  }
  if (flags.all && flags.selector !== "") {
    throw new CommandError("cannot set --all and --selector at the same time");
  }
  if (flags.all && flags["field-selector"] !== "") {
    throw new CommandError("cannot set --all and --field-selector at the same time");
  }
  let graceSeconds = flags.now ? 1 : flags["grace-period"];
  // For safety, a grace period of 0 without --force becomes one second.
  if (graceSeconds === 0 && !flags.force) graceSeconds = 1;
  if (flags.force && graceSeconds < 0) graceSeconds = 0;
  if (flags.force && graceSeconds > 0) {
    throw new CommandError(
      "--force and --grace-period greater than 0 cannot be specified together",
    );
  }
  if (flags.force) {
    printErr(
      "Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.\n",
    );
  }
  return graceSeconds;
}

async function targets(call: DeleteCall): Promise<{ found: ResourceInfo[]; errors: unknown[] }> {
  const { flags, kinds, namespace, server, env, context, args } = call;
  if (hasFileArguments(flags)) return readFiles(env, kinds, flags, context);
  const requested = await select(kinds, readArguments(args), {
    namespace,
    allNamespaces: flags["all-namespaces"],
    all: flags.all,
    selector: flags.selector,
    fieldSelector: flags["field-selector"],
  });
  const named = requested.filter((each) => each.type === "one");
  const listed = await readAll(
    server,
    requested.filter((each) => each.type === "many"),
  );
  // An object that is deleted by name doesn't have to be fetched first.
  return {
    found: [
      ...named.map((each) => ({ ...each, object: { metadata: {} } as ResourceInfo["object"] })),
      ...listed.found,
    ],
    errors: listed.errors,
  };
}

function formatDeletedMessage(
  { flags }: DeleteCall,
  { kind, name, namespace }: ResourceInfo,
  graceSeconds: number,
): string {
  const type = groupResource({ resource: kind.kind.toLowerCase(), group: kind.group });
  if (flags.output === "name") return `${type}/${name}\n`;
  const where = kind.namespaced ? ` from ${namespace} namespace` : "";
  const suffix = { none: "", client: " (dry run)", server: " (server dry run)" }[flags["dry-run"]];
  return `${type} ${JSON.stringify(name)} ${graceSeconds === 0 ? "force " : ""}deleted${where}${suffix}\n`;
}
