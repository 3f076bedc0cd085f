import type { KubeObject } from "@flotilla/api";
import { type Call, command } from "../command.ts";
import { CommandError, throwAll } from "../errors.ts";
import { bool, duration, int, text } from "../flags/flag.ts";
import { FILE_FLAGS, hasFileArguments, readFiles } from "../objects/files.ts";
import { getResourcePath, type ResourceInfo, readOne } from "../objects/found.ts";
import { lastApplied } from "../objects/last-applied.ts";
import {
  createFlags,
  createObject,
  resultPrinter,
  withSource,
  writeQuery,
} from "../objects/write.ts";
import { remove } from "./delete.ts";

const FLAGS = {
  ...createFlags("kubectl-replace"),
  ...FILE_FLAGS,
  force: bool("Delete the objects first, and then create them again."),
  "grace-period": int(
    "With --force: the termination grace period in seconds. -1 uses the pod's own.",
    -1,
  ),
  subresource: text("Replace this subresource, such as status or scale."),
  timeout: duration("With --force: how long to wait for the deletion. 0 means no timeout."),
};
type ReplaceCall = Call<typeof FLAGS>;

export const replace = command({
  name: "replace",
  summary: "Replace objects by those in a file",
  usage: "-f FILENAME",
  examples: [
    ["kubectl replace -f web.yaml", "The whole object becomes as in the file"],
    [
      "kubectl replace --force -f pod.yaml",
      "A new pod, also if fields differ that can't be changed",
    ],
  ],
  flags: FLAGS,
  async run(original) {
    check(original);
    // Stdin can only be read once.
    const input = original.flags.filename.includes("-") ? await original.env.input() : "";
    const call = { ...original, env: { ...original.env, input: async () => input } };
    const { flags, env, kinds, context, server } = call;
    if (flags.force) await deleteFirst(call);
    const { found, errors } = await readFiles(env, kinds, flags, context);
    const report = await resultPrinter(call);
    for (const each of found) {
      const object = flags["save-config"] ? lastApplied(each.object) : each.object;
      try {
        if (flags["dry-run"] === "client") {
          report(object, "replaced");
        } else if (flags.force) {
          report(await createObject(server, { ...each, object }, writeQuery(call)), "replaced");
        } else {
          report(await replaceOne(call, { ...each, object }), "replaced");
        }
      } catch (error) {
        errors.push(flags.force ? error : withSource(error, "replacing", each.source));
      }
    }
    throwAll(errors);
    if (found.length === 0) throw new CommandError("no objects passed to replace");
  },
});

function check({ flags }: ReplaceCall): void {
  if (!hasFileArguments(flags)) throw new CommandError("must specify one of -f and -k");
  if (flags["grace-period"] >= 0 && !flags.force) {
    throw new CommandError("--grace-period must have --force specified");
  }
  if (flags.timeout !== 0 && !flags.force) {
    throw new CommandError("--timeout must have --force specified");
  }
  if (flags.force && flags["dry-run"] !== "none") {
    throw new CommandError("--dry-run can not be used when --force is set");
  }
}

/** Deletes the manifests' objects as `kubectl delete` does, ignoring those that don't exist. */
async function deleteFirst(call: ReplaceCall): Promise<void> {
  const initial = Object.fromEntries(
    Object.entries(remove.flags).map(([name, flag]) => [name, flag.initial]),
  );
  const { filename, recursive, timeout } = call.flags;
  const flags = {
    ...initial,
    filename,
    recursive,
    timeout,
    "grace-period": call.flags["grace-period"],
    "ignore-not-found": true,
  };
  await remove.run!({
    ...(call as Call),
    args: [],
    flags: flags as never,
    given: (name) => name === "ignore-not-found",
  });
}

/**
 * Replaces one object on the server. An object without a resourceVersion replaces the current
 * version.
 */
async function replaceOne(call: ReplaceCall, found: ResourceInfo): Promise<KubeObject> {
  const { server, flags } = call;
  const subresource = flags.subresource || undefined;
  const { metadata } = found.object;
  const resourceVersion =
    metadata.resourceVersion ??
    (await readOne(server, found, { subresource })).metadata.resourceVersion;
  const body = { ...found.object, metadata: { ...metadata, resourceVersion } };
  return server.request(getResourcePath(found, subresource), {
    method: "PUT",
    body,
    query: writeQuery(call),
  });
}
