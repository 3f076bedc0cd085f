import { command } from "../../command.ts";
import { Description, describePodTemplate, reader } from "../../describe/index.ts";
import { CommandError } from "../../errors.ts";
import { int, text } from "../../flags/flag.ts";
import { FILE_FLAGS, hasFileArguments } from "../../objects/files.ts";
import { findTargets, forEach } from "../../objects/targets.ts";
import { createPrinter, formatObjectName, OUTPUT_FLAGS } from "../../print/output.ts";
import { alignColumns } from "../../print/tab-writer.ts";
import { listRevisions, type Revision } from "../../rollout/history.ts";

export const history = command({
  name: "history",
  summary: "Show the revisions of a workload",
  usage: "(TYPE NAME | TYPE/NAME) [flags]",
  examples: [
    ["kubectl rollout history deployment/web", "All revisions"],
    ["kubectl rollout history deployment/web --revision=3", "What the third one was like"],
  ],
  flags: {
    ...OUTPUT_FLAGS,
    ...FILE_FLAGS,
    revision: int("Show the pod template of this revision."),
    selector: text("Only objects with these labels.", "l"),
  },
  async run(call) {
    const { args, flags, env, server } = call;
    if (args.length === 0 && !hasFileArguments(flags)) {
      throw new CommandError("required resource not specified");
    }
    if (flags.revision < 0) {
      throw new CommandError(`revision must be a positive integer: ${flags.revision}`);
    }

    const print =
      flags.output === "" ? undefined : await createPrinter(flags, env.files, [], "declared");
    await forEach(
      await findTargets(call, args, { selector: flags.selector, selectAllByDefault: true }),
      async (found) => {
        const revisions = await listRevisions(reader(server), found);
        const chosen = revisions.filter(
          ({ number }) => flags.revision === 0 || number === flags.revision,
        );
        if (flags.revision > 0 && chosen.length === 0) {
          throw new CommandError("unable to find the specified revision");
        }
        if (print) return chosen.forEach(({ source }) => void call.print(print(source)));

        const title = flags.revision > 0 ? `with revision #${flags.revision}` : "";
        const text =
          flags.revision > 0 && chosen[0]
            ? templateText(chosen[0], env.clock.now())
            : overview(revisions);
        call.print(`${formatObjectName(found.object)} ${title}\n${text}\n`);
      },
    );
  },
});

/**
 * Describes the pod template of a revision. Upstream doesn't align this description, so its cells
 * are separated by tabs.
 */
function templateText({ template }: Revision, nowMs: number): string {
  const out = new Description(nowMs);
  describePodTemplate(out, template);
  return out.raw;
}

function overview(revisions: readonly Revision[]): string {
  if (revisions.length === 0) return "No rollout history found.";
  const rows = revisions.map(({ number, cause }) => `${number}\t${cause || "<none>"}\n`);
  return alignColumns(`REVISION\tCHANGE-CAUSE\n${rows.join("")}`);
}
