import { command } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import { text } from "../../flags/flag.ts";
import { parseSelector } from "../../objects/selector.ts";
import { changeAll, resolveTargets, SET_FLAGS } from "./change.ts";

const { selector: _, ...FLAGS } = SET_FLAGS;

export const selector = command({
  name: "selector",
  summary: "Set the selector of a service",
  usage: "(-f FILENAME | TYPE NAME) EXPRESSIONS [--resource-version=version]",
  examples: [
    [
      "kubectl set selector service web app=web,tier=front",
      "Select the pods that have both labels",
    ],
  ],
  flags: {
    ...FLAGS,
    "resource-version": text("Only change the service if this is still its version."),
  },
  async run(call) {
    const { args, flags } = call;
    const expression = args.at(-1);
    if (expression === undefined) throw new CommandError("one selector is required");
    const { matchLabels, matchExpressions } = parseSelector(expression);
    const withSelector = { ...call, flags: { ...flags, selector: "" } };
    await changeAll(withSelector, await resolveTargets(withSelector, args.slice(0, -1)), {
      done: "selector updated",
      failure: "",
      always: true,
      change(object) {
        if (object.kind !== "Service") {
          throw new CommandError("setting a selector is only supported for Services");
        }
        if (matchExpressions) {
          throw new CommandError("match expression not supported on this object");
        }
        const { "resource-version": resourceVersion } = flags;
        if (resourceVersion !== "") object.metadata.resourceVersion = resourceVersion;
        object["spec"] = { ...(object["spec"] as object), selector: matchLabels };
      },
    });
  },
});
