import { type Program, UsageError } from "@flotilla/shell";
import type { JqResult } from "jq-wasm";

export interface JqRequest {
  readonly input: string;
  readonly filter: string;
  readonly flags: string[];
}

/**
 * Runs the real jq, which has no access to the shell's files.
 * @throws Error if it can't be loaded
 */
export type RunJq = (request: JqRequest, signal: AbortSignal) => Promise<JqResult>;

/** How many values follow these options. */
const VALUE_COUNTS = new Map([
  ["--arg", 2],
  ["--argjson", 2],
  ["--indent", 1],
]);
const UNSUPPORTED = /^(--(slurpfile|rawfile|from-file|args|jsonargs)|-[a-zA-Z]*[fL][a-zA-Z]*)$/;
const WITHOUT_INPUT = /^(--(null-input|help|version)|-[a-zA-Z]*[nhV][a-zA-Z]*)$/;

/**
 * Creates the program `jq [OPTIONS] FILTER [FILE...]`. It only reads the files, and leaves the
 * filter to `run`.
 */
export const jqProgram = (run: RunJq): Program => ({
  names: ["jq"],
  async run(process) {
    const args = [...process.args];
    const flags: string[] = [];
    const operands: string[] = [];
    let hasInput = true;
    for (let arg = args.shift(); arg !== undefined; arg = args.shift()) {
      if (UNSUPPORTED.test(arg)) {
        throw new UsageError(`the playground doesn't support the option ${arg}`);
      }
      if (WITHOUT_INPUT.test(arg)) hasInput = false;
      if (/^--?[a-zA-Z]/.test(arg)) {
        flags.push(arg, ...args.splice(0, VALUE_COUNTS.get(arg) ?? 0));
      } else {
        operands.push(arg);
      }
    }
    const [filter = ".", ...files] = operands;
    let input = files.map((name) => process.read(name)).join("");
    if (files.length === 0 && hasInput) input = await process.unlessKilled(process.input.all());
    const { stdout, stderr, exitCode } = await process.unlessKilled(
      run({ input, filter, flags }, process.signal),
    );
    // The library removes the last newline.
    const isJoined = flags.some((flag) => /^(--join-output|-[a-zA-Z]*j[a-zA-Z]*)$/.test(flag));
    if (stdout !== "") process.output.write(isJoined ? stdout : `${stdout}\n`);
    if (stderr !== "") process.errors.write(`${stderr}\n`);
    return exitCode;
  },
});
