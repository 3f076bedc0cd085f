import type { Deployment } from "@flotilla/api";
import { type Call, command } from "../../command.ts";
import { Description, describePodTemplate, reader } from "../../describe/index.ts";
import { CommandError, formatError } from "../../errors.ts";
import { int, text } from "../../flags/flag.ts";
import { FILE_FLAGS, hasFileArguments } from "../../objects/files.ts";
import type { ResourceInfo } from "../../objects/found.ts";
import { LAST_APPLIED } from "../../objects/last-applied.ts";
import { REVISION, withoutHash } from "../../objects/replica-sets.ts";
import { findTargets, forEach } from "../../objects/targets.ts";
import { patchObject, resultPrinter, writeFlags } from "../../objects/write.ts";
import { listRevisions, type Revision } from "../../rollout/history.ts";

const { "field-manager": _, ...WRITE_FLAGS } = writeFlags("");
const FLAGS = {
  ...WRITE_FLAGS,
  ...FILE_FLAGS,
  selector: text("Only objects with these labels.", "l"),
  "to-revision": int("The revision to roll back to. 0 means the previous one."),
};
type UndoCall = Call<typeof FLAGS>;

export const undo = command({
  name: "undo",
  summary: "Roll back to a previous revision",
  usage: "(TYPE NAME | TYPE/NAME) [flags]",
  examples: [
    ["kubectl rollout undo deployment/web", "The revision before"],
    ["kubectl rollout undo deployment/web --to-revision=3", "A certain revision"],
  ],
  flags: FLAGS,
  async run(call) {
    const { args, flags } = call;
    if (args.length === 0 && !hasFileArguments(flags)) {
      throw new CommandError("required resource not specified");
    }
    await forEach(
      await findTargets(call, args, { selector: flags.selector, selectAllByDefault: true }),
      async (found) => {
        if (found.object.metadata.annotations?.[LAST_APPLIED] !== undefined) {
          call.printErr(
            `Warning: resource ${found.kind.resource}/${found.name} was previously managed with 'kubectl apply'. Rolling back will not update the ${LAST_APPLIED} annotation, which may cause unexpected behavior on future 'kubectl apply' operations. Consider using 'kubectl apply' with your previous configuration file instead.\n`,
          );
        }
        const done = await rollBack(call, found);
        (await resultPrinter(call, "declared"))(found.object, done);
      },
    );
  },
});

/** @returns the operation to report */
async function rollBack(call: UndoCall, found: ResourceInfo): Promise<string> {
  const { flags, server, env } = call;
  const requested = flags["to-revision"];
  const revisions = await listRevisions(reader(server), found);
  const target =
    requested === 0 ? revisions.at(-2) : revisions.find(({ number }) => number === requested);
  if (!target) {
    if (requested !== 0) {
      throw new CommandError(`unable to find specified revision ${requested} in history`);
    }
    const isDeployment = found.kind.kind === "Deployment";
    throw new CommandError(
      isDeployment
        ? `no rollout history found for deployment ${JSON.stringify(found.name)}`
        : "no last revision to roll back to",
    );
  }

  if (flags["dry-run"] === "client") {
    const out = new Description(env.clock.now());
    describePodTemplate(out, target.template);
    return out.raw;
  }
  if ((found.object as Deployment).spec?.paused) {
    throw new CommandError(
      "you cannot rollback a paused deployment; resume it first with 'kubectl rollout resume' and try again",
    );
  }
  if (target.current) {
    return `skipped rollback (current template already matches revision ${requested})`;
  }

  await restore(call, found, target).catch((error) => {
    throw new CommandError(`failed restoring revision ${requested}: ${formatError(error)}`, 1, {
      cause: error,
    });
  });
  return "rolled back";
}

/** Annotations that describe the Deployment itself. All others are restored from the revision. */
const OWN_ANNOTATIONS = [
  ...[
    LAST_APPLIED,
    REVISION,
    "deployment.kubernetes.io/revision-history",
    "deployment.kubernetes.io/desired-replicas",
  ],
  ...["deployment.kubernetes.io/max-replicas", "deprecated.deployment.rollback.to"],
];

async function restore(
  { flags, server }: UndoCall,
  found: ResourceInfo,
  { source }: Revision,
): Promise<void> {
  const query = flags["dry-run"] === "server" ? { dryRun: "All" } : {};
  if (found.kind.kind !== "Deployment") {
    return void (await patchObject(server, found, "strategic", source["data"], query));
  }
  const { spec, metadata } = source as Deployment;
  const pick = (
    annotations: Record<string, string> | undefined,
    { keepOwned }: { keepOwned: boolean },
  ) =>
    Object.entries(annotations ?? {}).filter(
      ([key]) => OWN_ANNOTATIONS.includes(key) === keepOwned,
    );
  const annotations = Object.fromEntries([
    ...pick(found.object.metadata.annotations, { keepOwned: true }),
    ...pick(metadata.annotations, { keepOwned: false }),
  ]);
  const operations = [
    { op: "replace", path: "/spec/template", value: withoutHash(spec?.template) },
    { op: "replace", path: "/metadata/annotations", value: annotations },
  ];
  await patchObject(server, found, "json", operations, query);
}
