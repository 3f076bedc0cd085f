import type { Process, Program } from "../process.ts";
import { type Option, takeOptions } from "../script/options.ts";
import { parseScript } from "../script/parse.ts";
import { Shell } from "../script/shell.ts";
import { FILE_PROGRAMS } from "./files.ts";
import { sed } from "./sed.ts";
import { SYSTEM_PROGRAMS } from "./system.ts";
import { tar } from "./tar.ts";
import { test } from "./test.ts";
import { TEXT_PROGRAMS } from "./text.ts";
import { clear, watch } from "./watch.ts";

/**
 * The options that `sh` handles itself. -c runs a script. The others are no-ops: there is no login
 * profile, and a terminal is always interactive.
 */
const OWN_OPTIONS = "cils";

/** Runs `sh FILE`, `sh -c SCRIPT` or the script on stdin. */
const sh: Program = {
  names: ["sh", "bash", "ash"],
  async run(process) {
    const [name = "sh"] = process.words;
    const options = new Set<Option>();
    const { others, rest = [] } = takeOptions(options, process.args, OWN_OPTIONS);
    const [first, ...more] = rest;
    const isText = others.includes("c");
    const shell = createShell(
      process,
      isText ? (more[0] ?? name) : (first ?? name),
      isText ? more.slice(1) : more,
    );
    for (const option of options) shell.options.add(option);
    const text = isText
      ? first
      : first === undefined
        ? await process.unlessKilled(process.input.all())
        : process.read(first);
    return shell.main(text ?? "");
  },
};

export const createShell = (process: Process, name: string, args: readonly string[] = []): Shell =>
  new Shell(process, { name, args }, parseScript);

/**
 * The utilities of every node and every container with a shell. To add one, define it in one of
 * these files.
 */
export const PROGRAMS: readonly Program[] = [
  sh,
  ...TEXT_PROGRAMS,
  sed,
  tar,
  test,
  ...FILE_PROGRAMS,
  ...SYSTEM_PROGRAMS,
  watch,
  clear,
];
