import type { Program } from "../process.ts";
import { Input } from "../streams.ts";
import { parseOptions, UsageError } from "./options.ts";

export const CLEAR_SCREEN = "\x1b[2J\x1b[H";
/** The range of intervals that procps allows. */
const INTERVAL_SECONDS = { min: 0.1, max: 31 * 86_400 };

/** Shows the characters that differ from the previous output in reverse video. */
function highlightChanges(text: string, previous: string): string {
  const before = previous.split("\n");
  const mark = (line: string, row: number) =>
    line.replace(/./gu, (char, column: number) =>
      before[row]?.startsWith(char, column) ? char : `\x1b[7m${char}\x1b[27m`,
    );
  return text.split("\n").map(mark).join("\n");
}

/** `watch [-d] [-t] [-n SECONDS] COMMAND` runs a command with `sh -c` until it is interrupted. */
export const watch: Program = {
  names: ["watch"],
  async run(process) {
    const { args, system } = process;
    // The options after the command's name are the command's.
    const commandAt = args.findIndex(
      (arg, at) => !arg.startsWith("-") && !/^-[dt]*n$/.test(args[at - 1] ?? ""),
    );
    if (commandAt < 0) throw new UsageError("usage: watch [-dt] [-n SECONDS] COMMAND");

    const { given } = parseOptions({ args: args.slice(0, commandAt) }, "dtn:");
    const requestedSeconds = Number(given.get("n") ?? 2);
    if (Number.isNaN(requestedSeconds)) throw new UsageError(`invalid number '${given.get("n")}'`);
    const intervalSeconds = Math.min(
      Math.max(requestedSeconds, INTERVAL_SECONDS.min),
      INTERVAL_SECONDS.max,
    );
    const command = args.slice(commandAt).join(" ");

    let previous: string | undefined;
    for (;;) {
      let text = "";
      const output = { write: (more: string) => void (text += more) };
      await process.unlessKilled(
        process.runChild(
          process.child(["sh", "-c", command], { input: Input.of(""), output, errors: output }),
        ),
      );

      const time = new Date(system.clock.now()).toISOString().slice(0, 19).replace("T", " ");
      const title = given.has("t")
        ? ""
        : `Every ${intervalSeconds.toFixed(1)}s: ${command}    ${system.hostname}: ${time}\n\n`;
      process.output.write(
        CLEAR_SCREEN +
          title +
          (given.has("d") && previous !== undefined ? highlightChanges(text, previous) : text),
      );

      previous = text;
      await process.sleep(intervalSeconds * 1000);
    }
  },
};

export const clear: Program = {
  names: ["clear"],
  run({ output }) {
    output.write(CLEAR_SCREEN);
    return 0;
  },
};
