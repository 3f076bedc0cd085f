import assert from "node:assert/strict";
import { test } from "node:test";
import { commandTree } from "../../cli/src/program.ts";
import { hostCommands } from "../../cluster/bootstrap/src/host-commands.ts";
import { TARGETS } from "./targets.ts";

type Command = ReturnType<typeof commandTree>;

/** Words in a name or a description that suggest a path. */
const PATH_WORDS = /\b(files?|paths?|archives?|dir|director(y|ies)|reports?|kubeconfig)\b/i;

/** The inputs that sound like files, but whose content no command parses, by the reason. */
const NOT_PARSED: Record<string, string[]> = {
  "The command writes it.": [
    "snapshot export <file>",
    "timeline --save",
    "export logs <dir>",
    "check --report",
    "chaos run --report",
    "chaos suite --report",
    "chaos explore --save",
    "chaos explore --report",
    "chaos new <file>",
    "chaos compare --report",
    "lab results --file",
    "config images save <file>",
  ],
  "It is a directory of programs.": [
    "up --upstream",
    "upgrade <version|directory>",
    "check --upstream",
  ],
  "Helm reads it.": ["check --values"],
  "It is no file of the host.": [
    "snapshot save <snapshot>",
    "snapshot export <snapshot>",
    "image add <image>",
    "image add --workdir",
    "federation join --cluster-context",
    "federation unjoin --cluster-context",
    "check --namespace",
    "chaos report <experiment>",
  ],
};

/** Returns the arguments and options that may name a file, such as "up --config". */
function listInputs(command: Command, path: readonly string[] = []): string[] {
  const args = command.registeredArguments
    .filter(
      (arg) => PATH_WORDS.test(`${arg.name()} ${command.summary()}`) || /^labs?$/.test(arg.name()),
    )
    .map((arg) => `<${arg.name()}>`);
  const options = command.options
    .filter(({ required, optional }) => required || optional)
    .filter(({ flags, description }) => PATH_WORDS.test(`${flags} ${description}`))
    .map(({ long = "" }) => long);

  // Almost every command has these two.
  const qualify = (input: string) =>
    ["--state-dir", "--kubeconfig"].includes(input) ? input : [...path, input].join(" ");
  return [
    ...[...args, ...options].map(qualify),
    ...command.commands.flatMap((child) => listInputs(child, [...path, child.name()])),
  ];
}

test("each file that a command takes has a target in targets.ts, or a reason to have none", () => {
  // Building the commands only needs their names.
  const programs = [
    commandTree({ hostEnv: { command: "flotilla", dist: "" } } as never),
    hostCommands({ program: "flotilla" } as never),
  ];
  const found = new Set(programs.flatMap((program) => listInputs(program)));
  const known = new Set([
    ...Object.values(TARGETS).flatMap(({ inputs }) => inputs),
    ...Object.values(NOT_PARSED).flat(),
  ]);

  const forgotten = [...found].filter((input) => !known.has(input));
  const gone = [...known].filter((input) => !found.has(input));
  assert.deepEqual({ forgotten, gone }, { forgotten: [], gone: [] });
});
