import { command } from "../../command.ts";
import { CommandError, throwAll } from "../../errors.ts";
import { hasFileArguments } from "../../objects/files.ts";
import { splitPairs } from "../../objects/pairs.ts";
import {
  changeAll,
  checkLocal,
  getPodSpec,
  ONE_RESOURCE,
  PartialUpdateError,
  resolveTargets,
  SET_FLAGS,
} from "./change.ts";

export const image = command({
  name: "image",
  summary: "Change the images of containers",
  usage:
    "(-f FILENAME | TYPE NAME) CONTAINER_NAME_1=CONTAINER_IMAGE_1 ... CONTAINER_NAME_N=CONTAINER_IMAGE_N",
  examples: [
    ["kubectl set image deployment/web nginx=nginx:1.29", "Set the image of the container nginx"],
    [
      "kubectl set image deployments,statefulsets --all '*=busybox:2'",
      "Set the same image for all containers",
    ],
  ],
  flags: SET_FLAGS,
  async run(call) {
    const { args, flags } = call;
    const { resources, pairs } = splitPairs(args, "image");
    const images = pairs.map(parseContainerImage);
    const targets =
      resources.length === 0 && !hasFileArguments(flags)
        ? []
        : await resolveTargets(call, resources);

    const problems = [
      flags.all && flags.selector !== "" && "cannot set --all and --selector at the same time",
      resources.length === 0 && !hasFileArguments(flags) && ONE_RESOURCE,
      images.length === 0 && "at least one image update is required",
      images.length > 1 &&
        images.some(([name]) => name === "*") &&
        "all containers are already specified by *, but saw more than one container_name=container_image pairs",
    ];
    throwAll(
      problems.filter((problem) => problem !== false).map((problem) => new CommandError(problem)),
    );
    checkLocal(call);

    await changeAll(call, targets, {
      done: "image updated",
      failure: "failed to patch image update to pod template:",
      change(object) {
        const { containers, initContainers = [] } = getPodSpec(object);
        const missing = images.filter(([name, value]) => {
          const found = [...containers, ...initContainers].filter(
            (container) => name === "*" || container.name === name,
          );
          for (const container of found) container.image = value;
          return found.length === 0;
        });

        if (missing.length > 0) {
          throw new PartialUpdateError(
            missing
              .map(([name]) => `error: unable to find container named ${JSON.stringify(name)}`)
              .join("\n"),
          );
        }
      },
    });
  },
});

function parseContainerImage(pair: string): [string, string] {
  const at = pair.indexOf("=");
  if (at < 0) throw new CommandError(`invalid image format: ${pair}`);
  return [pair.slice(0, at), pair.slice(at + 1)];
}
