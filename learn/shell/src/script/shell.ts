import { hasLength, Queue, raceAbort } from "@flotilla/base";
import { absolute, FileError } from "../files.ts";
import { NOT_FOUND, Process, type Streams, type TerminatedError } from "../process.ts";
import { Input, type Output } from "../streams.ts";
import { BUILTINS } from "./builtins.ts";
import { compileGlob, expandAll, expandOne, expandPattern, type Values } from "./expand.ts";
import type { Option } from "./options.ts";
import { applyRedirects } from "./redirects.ts";
import { ExitError, getParameter, InterruptedError, JumpError, type Session } from "./session.ts";
import { type Command, type Pipeline, type Script, ScriptError, type Statement } from "./syntax.ts";
import { Traps } from "./traps.ts";

/**
 * The simulated time that one loop iteration takes. Without it, an infinite loop would freeze the
 * playground.
 */
const ITERATION_MS = 1;

/**
 * Limits the nesting of functions, `eval` and `.`, and the number of processes, so that endless
 * recursion can't freeze the playground.
 */
const MAX_DEPTH = 200;
const MAX_PROCESSES = 500;

interface Options {
  readonly name: string;
  readonly args: readonly string[];
}

/** Runs scripts in a process. */
export class Shell implements Session, Values {
  readonly process: Process;
  readonly name: string;
  args: readonly string[];
  readonly variables: Map<string, string>;
  readonly exported: Set<string>;
  readonly functions = new Map<string, Command>();
  readonly options = new Set<Option>();
  readonly jobs = new Map<number, Promise<number>>();
  readonly traps: Traps;
  status = 0;
  /** The exit code of the last $(…), which a command that only sets variables also returns. */
  private substitutionStatus = 0;
  private readonly children = new Set<Process>();
  private readonly parse: (text: string) => Script;
  /** The streams of the current command. */
  private streams: Streams;
  /** Aborts at Ctrl-C. Each interactive command line has its own. */
  private interruption = new AbortController();
  /** How many commands are running inside of each other. */
  private depth = 0;

  constructor(process: Process, { name, args }: Options, parse: (text: string) => Script) {
    this.process = process;
    this.name = name;
    this.args = args;
    this.parse = parse;
    this.streams = pickStreams(process);
    this.traps = new Traps(process);
    this.variables = new Map(process.variables);
    this.exported = new Set(process.variables.keys());
  }

  get files() {
    return this.process.system.files;
  }

  get dir(): string {
    return this.process.dir;
  }

  /**
   * Runs a script until its end or `exit`. Returns the exit code.
   * @throws TerminatedError
   */
  async main(text: string): Promise<number> {
    let code: number;
    try {
      code = await this.runText(text, this.process);
    } catch (error) {
      if (error instanceof ExitError) {
        code = error.code;
      } else if (error instanceof JumpError) {
        code = error.kind === "return" ? error.levels : 0;
      } else {
        throw error;
      }
    }
    const exitTrap = this.traps.commands.get("EXIT");
    this.traps.commands.delete("EXIT");
    if (exitTrap !== undefined) await this.main(exitTrap);
    return code;
  }

  /** Parses and runs a script. Syntax errors are printed. */
  async runText(text: string, streams: Streams): Promise<number> {
    try {
      return await this.run(this.parse(text), streams);
    } catch (error) {
      if (!(error instanceof ScriptError)) throw error;
      streams.errors.write(`${this.name}: ${error.message}\n`);
      return (this.status = 2);
    }
  }

  /**
   * Runs an interactive command line, which can be interrupted.
   * @throws ExitError
   */
  async runLine(text: string, streams: Streams): Promise<void> {
    this.interruption = new AbortController();
    await this.runText(text, streams).catch((error) => {
      if (!(error instanceof InterruptedError || error instanceof JumpError)) throw error;
      this.status = 130;
    });
  }

  /** Interrupts the current command line, as Ctrl-C does. */
  interrupt(): void {
    this.interruption.abort(new InterruptedError());
    for (const child of this.children) child.send("INT");
  }

  get(name: string): string | undefined {
    return getParameter(this, name);
  }

  set(name: string, value: string): void {
    this.variables.set(name, value);
    if (this.options.has("allexport")) this.exported.add(name);
  }

  async captureOutput(script: Script): Promise<string> {
    let text = "";
    const output: Output = { write: (more) => void (text += more) };
    this.substitutionStatus = await this.fork({ ...this.streams, output }, (shell, streams) =>
      shell.run(script, streams),
    );
    return text;
  }

  /**
   * Runs a script's statements and returns the exit code.
   * @param isTested whether the exit code is used as a condition, so that `set -e` doesn't apply
   */
  async run(script: Script, streams: Streams, { isTested = false } = {}): Promise<number> {
    for (const statement of script) {
      if (statement.background) {
        this.start(statement, streams);
      } else {
        await this.runStatement(statement, streams, isTested);
      }
      if (this.interruption.signal.aborted) throw new InterruptedError();
      for (
        let trap = this.traps.pending.shift();
        trap !== undefined;
        trap = this.traps.pending.shift()
      ) {
        const { status } = this;
        await this.runText(trap, streams);
        this.status = status;
      }
    }
    return this.status;
  }

  private start(statement: Statement, streams: Streams): void {
    const quiet = { ...streams, input: Input.of("") };
    const job = this.fork(
      quiet,
      (shell) => shell.run([{ ...statement, background: false }], quiet),
      { isForeground: false },
    );
    this.jobs.set(this.process.system.processes.last, job);
    this.status = 0;
  }

  private async runStatement(
    { parts }: Statement,
    streams: Streams,
    isTested: boolean,
  ): Promise<void> {
    for (const [at, { after, pipeline }] of parts.entries()) {
      if ((after === "&&" && this.status !== 0) || (after === "||" && this.status === 0)) continue;
      const isLast = at === parts.length - 1;
      this.status = await this.runPipeline(
        pipeline,
        streams,
        isTested || !isLast || pipeline.negated,
      );
      if (pipeline.negated) {
        this.status = this.status === 0 ? 1 : 0;
      } else if (this.status !== 0 && isLast && !isTested && this.options.has("errexit")) {
        throw new ExitError(this.status);
      }
    }
  }

  private async runPipeline(
    { commands }: Pipeline,
    streams: Streams,
    isTested: boolean,
  ): Promise<number> {
    if (hasLength(commands, 1)) return this.runCommand(commands[0], streams, isTested);

    let { input } = streams;
    let stopWriter = () => {};
    const results: Promise<number>[] = [];
    for (const [at, command] of commands.entries()) {
      const pipe = new Queue<string>();
      const output =
        at === commands.length - 1 ? streams.output : { write: (text: string) => pipe.push(text) };
      const stop = new AbortController();
      const stageStreams = { ...streams, input, output };
      const stopBefore = stopWriter;

      const result = this.fork(
        stageStreams,
        (shell) => shell.runCommand(command, stageStreams, isTested),
        { stop: stop.signal },
      );
      results.push(
        result.finally(() => {
          pipe.end();
          stopBefore();
        }),
      );
      stopWriter = () => stop.abort();
      input = new Input(pipe);
    }

    const codes = await Promise.all(results);
    return (this.options.has("pipefail") && codes.findLast((code) => code !== 0)) || codes.at(-1)!;
  }

  /**
   * Runs `task` in a subshell.
   * @param stop sends SIGPIPE to the subshell
   */
  private async fork(
    streams: Streams,
    task: (shell: Shell, streams: Streams) => Promise<number>,
    { isForeground = true, stop }: { isForeground?: boolean; stop?: AbortSignal } = {},
  ): Promise<number> {
    const { system, words, variables, dir } = this.process;
    const process = new Process({ ...pickStreams(streams), system, words, variables, dir });
    const shell = new Shell(process, this, this.parse);
    for (const [name, value] of this.variables) shell.variables.set(name, value);
    for (const name of this.exported) shell.exported.add(name);
    for (const [name, command] of this.functions) shell.functions.set(name, command);
    for (const option of this.options) shell.options.add(option);
    shell.status = this.status;
    stop?.addEventListener("abort", () => process.send("PIPE"));
    return this.runChild(process, { isForeground }, async () => {
      try {
        return await task(shell, streams);
      } catch (error) {
        if (error instanceof ExitError) return error.code;
        if (!(error instanceof ScriptError)) throw error;
        streams.errors.write(`${this.name}: ${error.message}\n`);
        return 2;
      }
    });
  }

  /** Runs a child process, which is killed if this shell is. */
  private async runChild(
    child: Process,
    { isForeground }: { isForeground: boolean },
    task: () => number | Promise<number>,
  ): Promise<number> {
    const { signal } = this.process;
    const stop = () => child.kill((signal.reason as TerminatedError).code);
    signal.addEventListener("abort", stop);
    if (isForeground) this.children.add(child);
    try {
      return await child.run(task);
    } finally {
      signal.removeEventListener("abort", stop);
      this.children.delete(child);
    }
  }

  private async runCommand(command: Command, streams: Streams, isTested: boolean): Promise<number> {
    if (this.depth >= MAX_DEPTH) throw new ScriptError("maximum recursion depth reached");
    if (this.process.system.processes.size > MAX_PROCESSES) {
      throw new ScriptError("can't fork: Resource temporarily unavailable");
    }
    this.depth++;
    try {
      const stageStreams =
        command.redirects.length === 0
          ? streams
          : await applyRedirects(command.redirects, streams, this);
      return await this.runPlain(command, stageStreams, isTested);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      streams.errors.write(`${this.name}: can't open ${error.path}: ${error.message}\n`);
      return 1;
    } finally {
      this.depth--;
    }
  }

  private async runPlain(command: Command, streams: Streams, isTested: boolean): Promise<number> {
    this.streams = streams;

    switch (command.kind) {
      case "simple":
        return this.runSimple(command, streams, isTested);
      case "group":
        if (command.subshell) {
          return this.fork(streams, (shell) => shell.run(command.body, streams, { isTested }));
        }
        return this.run(command.body, streams, { isTested });
      case "function":
        this.functions.set(command.name, command.body);
        return 0;
      case "if":
        for (const { test, body } of command.cases) {
          if ((await this.run(test, streams, { isTested: true })) === 0) {
            return this.body(body, streams, isTested);
          }
        }
        return this.body(command.otherwise, streams, isTested);
      case "while": {
        const next = async () =>
          ((await this.run(command.test, streams, { isTested: true })) === 0) !== command.until;
        return this.loop(next, command.body, streams, isTested);
      }
      case "for": {
        const words = command.words ? await expandAll(command.words, this) : [...this.args];
        const next = async () => {
          const word = words.shift();
          if (word !== undefined) this.set(command.name, word);
          return word !== undefined;
        };
        return this.loop(next, command.body, streams, isTested);
      }
      case "case": {
        const word = await expandOne(command.word, this);
        for (const { patterns, body } of command.cases) {
          for (const pattern of patterns) {
            if (compileGlob(await expandPattern(pattern, this)).test(word)) {
              return this.body(body, streams, isTested);
            }
          }
        }
        return 0;
      }
    }
  }

  private body(script: Script, streams: Streams, isTested: boolean): Promise<number> {
    this.status = 0;
    return this.run(script, streams, { isTested });
  }

  private async loop(
    next: () => Promise<boolean>,
    body: Script,
    streams: Streams,
    isTested: boolean,
  ): Promise<number> {
    let status = 0;
    while (await next()) {
      try {
        status = await this.run(body, streams, { isTested });
      } catch (error) {
        if (!(error instanceof JumpError) || error.kind === "return") throw error;
        if (error.levels > 1) throw new JumpError(error.kind, error.levels - 1); // a jump has no cause
        status = 0;
        if (error.kind === "break") break;
      }
      await this.process.sleep(ITERATION_MS);
    }
    return (this.status = status);
  }

  private async runSimple(
    command: Extract<Command, { kind: "simple" }>,
    streams: Streams,
    isTested: boolean,
  ): Promise<number> {
    this.substitutionStatus = 0;
    const words = await expandAll(command.words, this);
    const assigned = new Map<string, string>();
    for (const [name, value] of command.assignments) {
      assigned.set(name, await expandOne(value, this));
    }
    const [name, ...args] = words;
    if (name === undefined) {
      for (const [variable, value] of assigned) this.set(variable, value);
      return this.substitutionStatus;
    }
    if (this.options.has("xtrace")) streams.errors.write(`+ ${words.join(" ")}\n`);
    const body = this.functions.get(name);
    if (body) return this.call(body, args, streams, isTested);
    const builtin = Object.hasOwn(BUILTINS, name) ? BUILTINS[name] : undefined;
    if (builtin) {
      for (const [variable, value] of assigned) this.set(variable, value);
      // Builtins such as `read` and `wait` have no process to which Ctrl-C could send a signal.
      return raceAbort(this.interruption.signal, Promise.resolve(builtin(this, args, streams)));
    }
    return this.runProgram(words, streams, assigned);
  }

  private async call(
    body: Command,
    args: readonly string[],
    streams: Streams,
    isTested: boolean,
  ): Promise<number> {
    const before = this.args;
    this.args = args;
    try {
      return await this.runCommand(body, streams, isTested);
    } catch (error) {
      if (error instanceof JumpError && error.kind === "return") return error.levels;
      throw error;
    } finally {
      this.args = before;
    }
  }

  /**
   * Runs a program or a script file and returns its exit code.
   * @param isExec whether the program replaces this shell, as with `exec`
   */
  async runProgram(
    words: readonly string[],
    streams: Streams,
    more = new Map<string, string>(),
    { isExec = false } = {},
  ): Promise<number> {
    const { system, dir } = this.process;
    const name = words[0]!;
    const program = system.program(name) ?? this.scriptFile(name);

    const printHint = () => {
      const hint = system.hint?.(words);
      if (hint !== undefined) streams.errors.write(`hint: ${hint}\n`);
    };
    if (!program) {
      streams.errors.write(`${this.name}: ${name}: not found\n`);
      printHint();
      return NOT_FOUND;
    }

    const variables = new Map<string, string>();
    for (const variable of this.exported) {
      const value = this.variables.get(variable);
      if (value !== undefined) variables.set(variable, value);
    }
    for (const [variable, value] of more) variables.set(variable, value);

    if (isExec) {
      Object.assign(this.process, { ...pickStreams(streams), words, variables });
      this.process.traps.clear();
      return program.run(this.process);
    }

    const child = new Process({ ...pickStreams(streams), system, words, variables, dir });
    const code = await this.runChild(child, { isForeground: true }, () => program.run(child));
    if (code !== 0 && !child.signal.aborted) printHint();
    return code;
  }

  /** Returns a program that runs a script file, if `name` is the path of a file. */
  private scriptFile(name: string): { run(process: Process): Promise<number> } | undefined {
    const file = name.includes("/") ? this.files.find(absolute(name, this.dir)) : undefined;
    if (!file || !("text" in file)) return undefined;
    return {
      run: (process) =>
        new Shell(process, { name, args: process.args }, this.parse).main(file.text),
    };
  }
}

const pickStreams = ({ input, output, errors }: Streams): Streams => ({ input, output, errors });
