import { command } from "../command.ts";
import { CommandError } from "../errors.ts";
import { text } from "../flags/flag.ts";
import { build } from "../kustomize/build.ts";
import { yamlText } from "../print/yaml.ts";

export const kustomize = command({
  name: "kustomize",
  summary: "Build a kustomization",
  usage: "DIR",
  examples: [
    ["kubectl kustomize overlays/production", "Build a directory with a kustomization.yaml"],
    ["kubectl kustomize", "Build the current directory"],
  ],
  flags: { output: text("A file into which the objects are written.", "o") },
  async run({ args, flags, env, print }) {
    if (args.length > 1) throw new CommandError("specify one path to kustomization.yaml");
    const objects = await build(env, args[0] ?? ".");
    const text = objects.map(yamlText).join("---\n");
    if (flags.output === "") return print(text);
    await env.files.write(flags.output, text);
  },
});
