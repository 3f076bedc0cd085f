// Formats the commands of the CLI as Markdown, from the same definitions as `--help`.
import { Command, Help, type Option } from "commander";
import { ALL_COMMANDS } from "../../../cli/src/help.ts";
import { commandTree } from "../../../cli/src/program.ts";
import { hostCommands } from "../../../cluster/bootstrap/src/host-commands.ts";
import { addVerbosityOption } from "../../../cluster/bootstrap/src/run-command.ts";
import { common } from "../../../cluster/portable-commands/src/common.ts";
import { createLogger, systemClock, systemRandom } from "../../../packages/process/src/index.ts";
import { code, table } from "./markdown.ts";

const help = new Help();
const getCommandPath = (command: Command): string =>
  command.parent ? `${getCommandPath(command.parent)} ${command.name()}` : command.name();
const fenced = (text: string): string => `\`\`\`\n${text}\n\`\`\``;
/**
 * Help is plain text, in which these characters have no special meaning, except between backticks.
 */
const escaped = (text: string): string =>
  text.replace(/`[^`]*`|[<*]/g, (match) => (match.length > 1 ? match : `\\${match}`));
/** Indented paragraphs of a description are examples. */
const paragraphs = (text: string): string =>
  text
    .split("\n\n")
    .map((paragraph) => (paragraph.startsWith("  ") ? fenced(paragraph) : escaped(paragraph)))
    .join("\n\n");
const listSubcommands = (command: Command): Command[] =>
  help.visibleCommands(command).filter((each) => each.name() !== "help");

const formatOption = (option: Option): string[] => [
  code(option.flags),
  escaped(help.optionDescription(option)),
];
/** The rows of the options that most commands share. */
const COMMON_OPTIONS = common(new Command()).options.map(formatOption);
const includesRow = (rows: string[][], row: string[]): boolean =>
  rows.some((each) => each.join() === row.join());

/** Returns the text that a command adds after its generated help, such as examples. */
function captureNotes(command: Command): string {
  let output = "";
  command
    .configureOutput({
      writeOut: (text) => (output += text),
      getOutHelpWidth: () => 80,
      getOutHasColors: () => false,
    })
    .outputHelp();
  return output.replace(command.helpInformation(), "").replace(/^\n+/, "").trimEnd();
}

function renderSections(command: Command, level: string): string[] {
  const path = getCommandPath(command);
  const description = command.description() || command.summary();
  const options = help.visibleOptions(command).filter(({ long }) => long !== "--help");
  const undescribed = [description, ...options.map((option) => option.description)].includes("");
  if (undescribed) throw new Error(`${path} or one of its options has no description`);
  const parts = [
    `${level} ${path}\n${paragraphs(description)}`,
    fenced(`${path} ${command.usage()}`),
  ];
  const optionRows = options.map(formatOption);
  const hasCommon = COMMON_OPTIONS.every((row) => includesRow(optionRows, row));
  const rows = [
    ...help
      .visibleArguments(command)
      .map((argument) => [code(argument.name()), escaped(help.argumentDescription(argument))]),
    ...optionRows.filter((row) => !(hasCommon && includesRow(COMMON_OPTIONS, row))),
  ];
  if (rows.length > 0) parts.push(table(["Argument or option", "Description"], rows));
  if (hasCommon) parts.push("It takes the [common options](#common-options).");
  const notes = captureNotes(command);
  if (notes) parts.push(fenced(notes));
  return [
    parts.join("\n\n"),
    ...listSubcommands(command).flatMap((each) => renderSections(each, "###")),
  ];
}

/**
 * Returns the program to which the CLI passes `init`, `join` and related commands. Only it knows
 * their options.
 */
function bootstrapProgram(): Command {
  const unused = (): never => {
    throw new Error("no command runs while the reference is generated");
  };
  const base = { clock: systemClock, random: systemRandom, log: createLogger("docs", -1) };
  const terminal = { print: unused, warn: unused, prompt: unused };
  return addVerbosityOption(
    hostCommands({ ...base, terminal, dist: "", path: "", program: "flotilla", connect: unused }),
    unused,
  );
}

/**
 * Returns an overview of the commands by task, and a section for each.
 * @throws Error if a command or option has no description
 */
export function commandSections(): string {
  // No command runs, so the environment only needs to be the same on every host.
  const proxies = { HTTPS_PROXY: "", HTTP_PROXY: "", NO_PROXY: "" };
  const hostEnv = {
    home: "~",
    proxies,
    variables: {},
    path: "",
    dist: "",
    isTerminal: false,
    command: "flotilla",
  };
  const program = commandTree({
    hostEnv,
    clock: systemClock,
    print: console.log,
    printErr: console.error,
  });

  const groups = new Map(
    Object.entries(ALL_COMMANDS).map(([heading, names]) => [
      heading,
      names.flatMap((name) => listSubcommands(program).filter((each) => each.name() === name)),
    ]),
  );
  const link = (command: Command) =>
    `[${command.name()}](#${getCommandPath(command).replaceAll(" ", "-")})`;
  const overview = [...groups]
    .filter(([, commands]) => commands.length > 0)
    .map(([heading, commands]) => [heading.replace(/:$/, ""), commands.map(link).join(", ")]);

  const delegated = new Map(
    bootstrapProgram().commands.map((command) => [command.name(), command]),
  );
  const sections = [...groups.values()]
    .flat()
    .flatMap((command) => renderSections(delegated.get(command.name()) ?? command, "##"));
  const commonOptions = `## Common options\n${table(["Option", "Description"], COMMON_OPTIONS)}`;
  return [table(["Task", "Commands"], overview), commonOptions, ...sections].join("\n\n");
}
