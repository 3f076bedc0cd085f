import { command } from "../command.ts";
import { CommandError } from "../errors.ts";
import { text } from "../flags/flag.ts";
import { build } from "../kustomize/build.ts";
import { yamlText } from "../print/yaml.ts";

export const kustomize = command({
  name: "kustomize",
  summary: "Print the objects that a kustomization makes",
  usage: "DIR",
  examples: [
    ["kubectl kustomize overlays/production", "The objects of a folder with a kustomization.yaml"],
    ["kubectl kustomize", "Those of this folder"],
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
