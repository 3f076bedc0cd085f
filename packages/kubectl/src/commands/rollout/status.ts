import { command } from "../../command.ts";
import { CommandError, throwAll } from "../../errors.ts";
import { boolOnByDefault, duration, int, text } from "../../flags/flag.ts";
import { FILE_FLAGS, hasFileArguments } from "../../objects/files.ts";
import { findTargets } from "../../objects/targets.ts";
import { checkKind } from "../../rollout/kinds.ts";
import { rolloutStatus } from "../../rollout/status.ts";
import { until } from "../../wait/until.ts";

export const status = command({
  name: "status",
  summary: "Show the status of a rollout",
  usage: "(TYPE NAME | TYPE/NAME) [flags]",
  examples: [["kubectl rollout status deployment/web --timeout=1m", "Wait for a minute at most"]],
  flags: {
    ...FILE_FLAGS,
    revision: int("Fail if a different revision is being rolled out."),
    selector: text("Only objects with these labels.", "l"),
    timeout: duration("How long to wait. 0 means no timeout."),
    watch: boolOnByDefault("Wait until the rollout is complete.", "w"),
  },
  async run(call) {
    const { args, flags, namespace } = call;
    if (args.length === 0 && !hasFileArguments(flags)) {
      throw new CommandError("required resource not specified");
    }
    if (flags.revision < 0) {
      throw new CommandError(`revision must be a positive integer: ${flags.revision}`);
    }
    const { found, errors } = await findTargets(call, args, {
      selector: flags.selector,
      selectAllByDefault: true,
    });
    throwAll(errors);
    if (found.length === 0) call.printErr(`No resources found in ${namespace} namespace.\n`);
    for (const each of found) {
      checkKind(each, (name) => `no status viewer has been implemented for ${name}`);
      const end = await until(call, each, flags.timeout, (object) => {
        if (!object) throw new CommandError("object has been deleted");
        const { text, done } = rolloutStatus({ ...object, kind: each.kind.kind }, flags.revision);
        call.print(text);
        return done || !flags.watch ? true : undefined;
      });
      if (end === undefined) throw new CommandError("timed out waiting for the condition");
    }
  },
});
