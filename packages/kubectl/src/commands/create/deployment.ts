import { afterLast, beforeFirst, randomName } from "@flotilla/base";
import { CommandError } from "../../errors.ts";
import { int, list } from "../../flags/flag.ts";
import { generator } from "./generator.ts";

export const deployment = generator({
  name: "deployment",
  aliases: ["deploy"],
  summary: "Create a deployment",
  usage: "NAME --image=IMAGE -- [COMMAND] [ARGS…]",
  examples: [
    ["kubectl create deployment web --image=nginx --replicas=3", "Three pods with an image"],
    ["kubectl create deployment work --image=busybox -- date", "With a command of your own"],
  ],
  flags: {
    image: list("The image. With several images, each pod has a container for each."),
    port: int("The port on which the container listens.", -1),
    replicas: { ...int("The number of replicas.", 1), short: "r" },
  },
  required: ["image"],
  failure: "deployment: ",
  make({ flags, env }, name, command) {
    if (flags.image.length > 1 && command.length > 0) {
      throw new CommandError("cannot specify multiple --image options and command");
    }
    const labels = { app: name };
    const containers = flags.image.map((image, at) => ({
      name: containerName(image, () => randomName(env.random)),
      image,
      ...(command.length > 0 ? { command } : {}),
      ...(at === 0 && flags.port >= 0 ? { ports: [{ containerPort: flags.port }] } : {}),
      resources: {},
    }));
    return {
      kind: "Deployment",
      apiVersion: "apps/v1",
      metadata: { name, labels },
      spec: {
        replicas: flags.replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
        strategy: {},
      },
      status: {},
    };
  },
});

/**
 * Derives a container's name from its image: "quay.io/team/web:1" becomes "web". Invalid characters
 * are replaced, and a random suffix then prevents collisions.
 */
function containerName(image: string, suffix: () => string): string {
  const name = beforeFirst(beforeFirst(afterLast(image, "/"), ":"), "@");
  return /[_.]/.test(name) ? `${name.replace(/[_.]/g, "-")}-${suffix()}` : name;
}
