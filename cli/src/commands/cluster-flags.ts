import { CLUSTER_FIELDS } from "@flotilla/cluster-spec/gen/fields.ts";
import { collect, count } from "@flotilla/portable-commands/common.ts";
import { type Command, Option } from "commander";

/**
 * Adds the flags that packages/cluster-spec/src/schema.ts declares.
 * @param options.only the path of the only field whose flag to add
 */
export function addClusterFlags(command: Command, { only }: { only?: string } = {}): Command {
  for (const { path, flag, help, syntax, choices, range } of CLUSTER_FIELDS) {
    if (!flag || (only && path !== only)) continue;

    const option = new Option(flag, help);
    if (choices) option.choices(choices);
    if (range) option.argParser(count(range.min, range.max));
    if (syntax === "componentFlags") option.argParser(collect);
    command.addOption(option);
  }
  return command;
}
