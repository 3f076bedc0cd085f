import { command } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import { text } from "../../flags/flag.ts";
import { parseLimits } from "../../objects/limits.ts";
import {
  changeAll,
  checkLocal,
  getPodSpec,
  matching,
  resolveTargets,
  SET_FLAGS,
} from "./change.ts";

export const resources = command({
  name: "resources",
  summary: "Update the resource requests and limits of containers",
  usage: "(-f FILENAME | TYPE NAME) ([--limits=LIMITS & --requests=REQUESTS]",
  examples: [
    [
      "kubectl set resources deployment web --limits=cpu=200m,memory=64Mi",
      "Limit the containers to 0.2 CPUs and 64 MiB",
    ],
  ],
  flags: {
    ...SET_FLAGS,
    containers: text("Only containers whose names match. * is a wildcard.", "c", "*"),
    limits: text("The resource limits, such as cpu=100m,memory=256Mi."),
    requests: text("The resource requests."),
  },
  async run(call) {
    const { args, flags } = call;
    const targets = await resolveTargets(call, args);
    checkLocal(call);
    if (flags.all && flags.selector !== "") {
      throw new CommandError("cannot set --all and --selector at the same time");
    }
    if (flags.limits === "" && flags.requests === "") {
      throw new CommandError(
        "you must specify an update to requests or limits (in the form of --requests/--limits)",
      );
    }

    const limits = parseLimits(flags.limits);
    const requests = parseLimits(flags.requests);

    await changeAll(call, targets, {
      done: "resource requirements updated",
      failure: "failed to patch resources update to pod template",
      change(object) {
        const { containers, initContainers } = getPodSpec(object);
        const chosen = [
          ...matching(containers, flags.containers),
          ...matching(initContainers, flags.containers),
        ];
        if (chosen.length === 0) {
          throw new CommandError(`error: unable to find container named ${flags.containers}`);
        }

        for (const container of chosen) {
          const { resources: before = {} } = container;
          container.resources = {
            ...before,
            ...(flags.limits !== "" ? { limits: { ...before.limits, ...limits } } : {}),
            ...(flags.requests !== "" ? { requests: { ...before.requests, ...requests } } : {}),
          };
        }
      },
    });
  },
});
