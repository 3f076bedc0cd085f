import { isNotFound, isObject, type KubeObject } from "@flotilla/api";
import { getPatchType, patchToApply } from "../apply/client-side.ts";
import { type Call, command } from "../command.ts";
import { PlainError, throwAll, usageError } from "../errors.ts";
import { bool, text } from "../flags/flag.ts";
import { FILE_FLAGS, readFiles } from "../objects/files.ts";
import { getApiVersion, type ResourceInfo, readOne } from "../objects/found.ts";
import { createObject, patchObject } from "../objects/write.ts";
import { unifiedDiff } from "../print/unified-diff.ts";
import { yamlText } from "../print/yaml.ts";

const FLAGS = {
  ...FILE_FLAGS,
  "field-manager": text(
    "The name of the manager used to track field ownership.",
    undefined,
    "kubectl-client-side-apply",
  ),
  "force-conflicts": bool("With --server-side, also compare fields that others own."),
  "server-side": bool("Compare with what kubectl apply --server-side would do."),
};
type DiffCall = Call<typeof FLAGS>;

export const diff = command({
  name: "diff",
  summary: "Show what kubectl apply would change",
  usage: "-f FILENAME",
  examples: [
    [
      "kubectl diff -f web.yaml",
      "The differences between a file and the cluster. The exit code is 1 if there are any",
    ],
  ],
  flags: FLAGS,
  async run(call) {
    const { args, env, kinds, flags, context, path, print } = call;
    if (args.length > 0) throw usageError(path, `Unexpected args: [${args.join(" ")}]`);
    const { found, errors } = await readFiles(env, kinds, flags, context);
    throwAll(errors);

    const dir = Math.floor(env.random.next() * 1e10);
    let differs = false;
    for (const each of found) {
      const live = await readOne(call.server, each).catch((error) => {
        if (isNotFound(error)) return undefined;
        throw error;
      });
      const [before, after] = renderForDiff(live, await applyAsDryRun(call, each, live));
      const changes = unifiedDiff(before, after);
      if (changes === "") continue;

      differs = true;
      const name = `${getApiVersion(each.kind).replace("/", ".")}.${each.kind.kind}.${each.namespace ?? ""}.${each.name}`;
      const old = `/tmp/LIVE-${dir}/${name}`;
      const now = `/tmp/MERGED-${dir}/${name}`;
      const time = new Date(env.clock.now())
        .toISOString()
        .replace("T", " ")
        .replace("Z", "000000 +0000");
      print(`diff -u -N ${old} ${now}\n--- ${old}\t${time}\n+++ ${now}\t${time}\n${changes}`);
    }

    if (differs) throw new PlainError("", 1);
  },
});

/** Applies the object as a server-side dry run. */
function applyAsDryRun(
  { server, flags }: DiffCall,
  found: ResourceInfo,
  live: KubeObject | undefined,
): Promise<KubeObject> {
  const query = { dryRun: "All", fieldManager: flags["field-manager"] };
  if (flags["server-side"]) {
    return patchObject(server, found, "apply", found.object, {
      ...query,
      force: flags["force-conflicts"],
    });
  }
  if (!live) return createObject(server, found, query);
  const { metadata } = found.object;
  // The last-applied configuration always has `annotations`, even if empty, so the patch must not
  // appear to remove them.
  const object = {
    ...found.object,
    metadata: { ...metadata, annotations: metadata.annotations ?? {} },
  };
  return patchObject(
    server,
    found,
    getPatchType(found),
    patchToApply({ ...found, object }, live),
    query,
  );
}

/**
 * Returns both objects as YAML. Secret values are masked, so that the diff only shows which ones
 * changed.
 */
function renderForDiff(live: KubeObject | undefined, merged: KubeObject): [string, string] {
  const both = [live, merged].map((object) => {
    if (!object) return undefined;
    const { managedFields: _, ...metadata } = object.metadata;
    return { ...object, metadata } as KubeObject & { data?: Record<string, unknown> };
  });
  if (merged.kind === "Secret") {
    const [before = {}, after = {}] = both.map((object) =>
      isObject(object?.data) ? object.data : undefined,
    );

    const hidden = (
      side: Record<string, unknown>,
      other: Record<string, unknown>,
      suffix: string,
    ) =>
      Object.fromEntries(
        Object.entries(side).map(([key, value]) => [
          key,
          key in other && other[key] !== value ? `*** (${suffix})` : "***",
        ]),
      );

    if (both[0]?.data) both[0] = { ...both[0], data: hidden(before, after, "before") };
    if (both[1]?.data) both[1] = { ...both[1], data: hidden(after, before, "after") };
  }

  return both.map((object) => (object ? yamlText(object) : "")) as [string, string];
}
