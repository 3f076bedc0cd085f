import { readJson } from "@flotilla/base";
import { command } from "../../command.ts";
import { CommandError, throwAll, usageError } from "../../errors.ts";
import { bool, text } from "../../flags/flag.ts";
import { FILE_FLAGS } from "../../objects/files.ts";
import { LAST_APPLIED } from "../../objects/last-applied.ts";
import { findTargets } from "../../objects/targets.ts";
import { prettyJson } from "../../print/json.ts";
import { yamlText } from "../../print/yaml.ts";

export const viewLastApplied = command({
  name: "view-last-applied",
  summary: "View the last-applied configuration of a resource",
  usage: "(TYPE [NAME | -l label] | TYPE/NAME | -f FILE)",
  examples: [["kubectl apply view-last-applied deployment/web", "As YAML"]],
  flags: {
    ...FILE_FLAGS,
    all: bool("All objects of these types in the namespace."),
    output: text("yaml or json.", "o", "yaml"),
    selector: text("Only objects with these labels.", "l"),
  },
  async run(call) {
    const { args, path, flags } = call;
    const { found, errors } = await findTargets(call, args, {
      all: flags.all,
      selector: flags.selector,
    });
    throwAll(errors);

    const write = {
      yaml: yamlText,
      json: (value: unknown) =>
        `${prettyJson(value).replace(/^( +)/gm, (space) => space.slice(space.length / 2))}\n`,
    };
    const format = write[flags.output as keyof typeof write];
    if (!format) {
      throw usageError(
        path,
        `Unexpected -o output mode: ${flags.output}, the flag 'output' must be one of yaml|json`,
      );
    }

    for (const { object, name } of found) {
      const text = object.metadata.annotations?.[LAST_APPLIED];
      if (text === undefined) {
        throw new CommandError(
          `no last-applied-configuration annotation found on resource: ${name}`,
        );
      }
      call.print(format(readJson(text)));
    }
  },
});
