import { command } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import { changeAll, checkLocal, getPodSpec, resolveTargets, SET_FLAGS } from "./change.ts";

const { selector: _, ...FLAGS } = SET_FLAGS;

export const serviceAccount = command({
  name: "serviceaccount",
  aliases: ["sa"],
  summary: "Change the service account of pods",
  usage: "(-f FILENAME | TYPE NAME) SERVICE_ACCOUNT",
  examples: [
    [
      "kubectl set serviceaccount deployment web robot",
      "Run the pods of the deployment as the service account robot",
    ],
  ],
  flags: FLAGS,
  async run(call) {
    const { args } = call;
    const withSelector = { ...call, flags: { ...call.flags, selector: "" } };
    checkLocal(withSelector);
    const name = args.at(-1);
    if (name === undefined) throw new CommandError("serviceaccount is required");
    await changeAll(withSelector, await resolveTargets(withSelector, args.slice(0, -1)), {
      done: "serviceaccount updated",
      failure: "failed to patch ServiceAccountName",
      always: true,
      change(object) {
        getPodSpec(object).serviceAccountName = name;
      },
    });
  },
});
