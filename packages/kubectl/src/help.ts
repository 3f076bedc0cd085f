import type { Command } from "./command.ts";
import type { Flags } from "./flags/flag.ts";
import { GLOBAL_FLAGS } from "./flags/global.ts";

/** Commands under a heading. */
export interface Section {
  readonly title: string;
  readonly commands: readonly Command[];
}

export function overview(sections: readonly Section[]): string {
  const lists = sections
    .map(({ title, commands }) => `${title}:\n${formatCommandList(commands)}`)
    .join("\n");
  return `kubectl controls a Kubernetes cluster.\n\n${lists}\nUse "kubectl COMMAND --help" to learn more about a command, and "kubectl options" for the flags that all commands take.\n`;
}

const formatCommandList = (commands: readonly Command[]): string => {
  const width = Math.max(...commands.map(({ name }) => name.length)) + 3;
  return commands.map(({ name, summary }) => `  ${name.padEnd(width)}${summary}\n`).join("");
};

export function formatHelp(
  path: string,
  { summary, usage, examples = [], flags, subcommands = [] }: Command,
): string {
  const parts = [
    `${summary}\n`,
    ...(examples.length === 0
      ? []
      : [`Examples:\n${examples.map(([line, does]) => `  # ${does}\n  ${line}\n`).join("\n")}`]),
    ...(subcommands.length === 0 ? [] : [`Available Commands:\n${formatCommandList(subcommands)}`]),
    ...(Object.keys(flags).length === 0 ? [] : [`Options:\n${flagsText(flags)}`]),
    `Usage:\n  ${path} ${usage}\n`,
    `Use "kubectl options" for the flags that all commands take.\n`,
  ];
  return parts.join("\n");
}

export const globalOptions = (): string =>
  `These flags can be given to any command:\n\n${flagsText(GLOBAL_FLAGS)}`;

const flagsText = (flags: Flags): string =>
  Object.entries(flags)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, { short, shown, help }]) => {
      return `    ${short ? `-${short}, ` : ""}--${name}=${shown}:\n\t${help}\n`;
    })
    .join("\n");
