import type { Process, Streams } from "../process.ts";
import { formatOptionLetters, type Option } from "./options.ts";
import { ScriptError } from "./syntax.ts";
import type { Traps } from "./traps.ts";

/** Thrown by `exit`. */
export class ExitError extends Error {
  override name = "ExitError";
  readonly code: number;

  constructor(code: number) {
    super(`exit ${code}`);
    this.code = code;
  }
}

/** Thrown when the user presses Ctrl-C. */
export class InterruptedError extends Error {
  override name = "InterruptedError";
}

/**
 * Thrown by `break` and `continue` with the number of loops, and by `return` with the exit code.
 */
export class JumpError extends Error {
  override name = "JumpError";
  readonly kind: "break" | "continue" | "return";
  readonly levels: number;

  constructor(kind: JumpError["kind"], levels: number) {
    super(kind);
    this.kind = kind;
    this.levels = levels;
  }
}

/** The shell state that builtins can change. */
export interface Session {
  readonly process: Process;
  readonly name: string;
  readonly options: Set<Option>;
  readonly exported: Set<string>;
  readonly variables: Map<string, string>;
  /** Background jobs, by PID. */
  readonly jobs: Map<number, Promise<number>>;
  readonly traps: Traps;
  readonly status: number;
  args: readonly string[];
  get(name: string): string | undefined;
  set(name: string, value: string): void;
  runText(text: string, streams: Streams): Promise<number>;
  runProgram(
    words: readonly string[],
    streams: Streams,
    more?: Map<string, string>,
    options?: { isExec?: boolean },
  ): Promise<number>;
}

/**
 * Returns the value of a variable, or of a parameter such as "1", "#" or "?".
 * @throws ScriptError
 */
export function getParameter(
  { process, name: scriptName, args, status, jobs, variables, options }: Session,
  name: string,
): string | undefined {
  if (/^\d+$/.test(name)) return name === "0" ? scriptName : args[Number(name) - 1];
  if (name === "?") return String(status);
  if (name === "#") return String(args.length);
  if (name === "$") return String(process.pid);
  if (name === "!") return String([...jobs.keys()].at(-1) ?? "");
  if (name === "-") return formatOptionLetters(options);
  if (name === "@" || name === "*") return args.join(" ");
  const value = variables.get(name);
  if (value === undefined && options.has("nounset")) {
    throw new ScriptError(`${name}: parameter not set`);
  }
  return value;
}
