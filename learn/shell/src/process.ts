import { type Clock, isProgrammingError, type Random, raceAbort, type Timer } from "@flotilla/base";
import { absolute, FileError, type FileTree } from "./files.ts";
import type { Input, Output } from "./streams.ts";

/** The supported signals and their numbers. */
export const SIGNALS = { HUP: 1, INT: 2, QUIT: 3, KILL: 9, PIPE: 13, TERM: 15 } as const;
export type Signal = keyof typeof SIGNALS;

/** The exit code of a command that doesn't exist. */
export const NOT_FOUND = 127;

/** Replaces the message of a JavaScript error. */
export const INTERNAL_ERROR =
  "internal error. This is a bug in Flotilla; the browser's console has the details";

/** Thrown inside a process that has been killed. */
export class TerminatedError extends Error {
  override name = "TerminatedError";
  readonly code: number;

  constructor(code: number) {
    super(`terminated with exit code ${code}`);
    this.code = code;
  }
}

/** A program that can be started by its name. */
export interface Program {
  readonly names: readonly string[];
  /**
   * Returns the exit code.
   * @throws TerminatedError
   */
  run(process: Process): number | Promise<number>;
}

/** The process table of a node or a container, by PID. PIDs start at 1. */
export class Processes extends Map<number, Process> {
  /** The most recently assigned PID. */
  last = 0;

  add(process: Process): number {
    this.set(++this.last, process);
    return this.last;
  }
}

/** A node or a container, as its processes see it. */
export interface System {
  readonly clock: Clock;
  readonly random: Random;
  readonly hostname: string;
  readonly files: FileTree;
  readonly processes: Processes;
  program(name: string): Program | undefined;
  /** Returns advice to print after a command has failed or wasn't found. */
  hint?(words: readonly string[]): string | undefined;
  /** Records a bug in a program. The user only sees that there was one. */
  reportBug(error: Error): void;
}

export interface Streams {
  readonly input: Input;
  readonly output: Output;
  readonly errors: Output;
}

export interface ProcessOptions extends Streams {
  readonly system: System;
  /** The command name and arguments (argv). */
  readonly words: readonly string[];
  readonly variables: ReadonlyMap<string, string>;
  readonly dir: string;
}

/** A running program. */
export class Process {
  readonly system: System;
  readonly pid: number;
  words: readonly string[];
  variables: ReadonlyMap<string, string>;
  dir: string;
  input: Input;
  output: Output;
  errors: Output;
  readonly startedAtMs: number;
  /** Signal handlers. A signal without a handler terminates the process. */
  readonly traps = new Map<Signal, () => void>();
  private readonly killed = new AbortController();
  private readonly cleanups: (() => void)[] = [];

  constructor({ system, words, variables, dir, input, output, errors }: ProcessOptions) {
    this.system = system;
    this.words = words;
    this.variables = variables;
    this.dir = dir;
    this.input = input;
    this.output = output;
    this.errors = errors;
    this.startedAtMs = system.clock.now();
    this.pid = system.processes.add(this);
  }

  get args(): readonly string[] {
    return this.words.slice(1);
  }

  /** Aborts when the process is killed. */
  get signal(): AbortSignal {
    return this.killed.signal;
  }

  /** Registers a cleanup function that runs when the process exits for any reason. */
  onExit(close: () => void): void {
    this.cleanups.push(close);
  }

  /**
   * Runs the process to completion, removes it from the process table, and returns its exit code.
   */
  async run(main: () => number | Promise<number>): Promise<number> {
    try {
      return await this.unlessKilled(Promise.resolve().then(main));
    } catch (error) {
      if (error instanceof TerminatedError) return error.code;
      return this.fail(error);
    } finally {
      this.system.processes.delete(this.pid);
      for (const close of this.cleanups) close();
    }
  }

  /** Prints an error that a program hasn't handled, and returns the exit code. */
  fail(error: unknown): number {
    const [name] = this.words;
    if (isProgrammingError(error)) {
      this.system.reportBug(error);
      this.errors.write(`${name}: ${INTERNAL_ERROR}\n`);
    } else if (error instanceof FileError) {
      this.errors.write(`${name}: can't open '${error.path}': ${error.message}\n`);
    } else {
      this.errors.write(`${name}: ${error instanceof Error ? error.message : error}\n`);
    }
    return 1;
  }

  /** Creates a process with the same streams, variables and working directory. */
  child(words: readonly string[], streams: Partial<Streams> = {}): Process {
    const { system, variables, dir, input, output, errors } = this;
    return new Process({ system, variables, dir, input, output, errors, ...streams, words });
  }

  /** Runs a child's program and returns its exit code. The child is killed if this process is. */
  async runChild(child: Process): Promise<number> {
    const stop = () => child.kill(128 + SIGNALS.TERM);
    this.signal.addEventListener("abort", stop);
    try {
      return await child.run(() => {
        const [name = ""] = child.words;
        const program = this.system.program(name);
        if (program) return program.run(child);
        this.errors.write(`${this.words[0]}: can't execute '${name}': No such file or directory\n`);
        return NOT_FOUND;
      });
    } finally {
      this.signal.removeEventListener("abort", stop);
    }
  }

  /** Resolves a path against the working directory. */
  path(name: string): string {
    return absolute(name, this.dir);
  }

  /**
   * Reads a file, relative to the working directory.
   * @throws FileError with the name as the user has written it
   */
  read(name: string): string {
    try {
      return this.system.files.read(this.path(name));
    } catch (error) {
      throw new FileError(name, (error as Error).message, { cause: error });
    }
  }

  send(signal: Signal): void {
    const trap = this.traps.get(signal);
    if (trap && signal !== "KILL") return trap();
    // As on Linux, PID 1 ignores signals for which it has no handler, so that it isn't killed by
    // accident.
    if (this.pid !== 1) this.kill(128 + SIGNALS[signal]);
  }

  /** Kills the process with this exit code. */
  kill(code: number): void {
    this.killed.abort(new TerminatedError(code));
  }

  /**
   * Awaits a promise.
   * @throws TerminatedError as soon as the process is killed
   */
  unlessKilled<T>(promise: Promise<T>): Promise<T> {
    return raceAbort(this.signal, promise);
  }

  /**
   * Waits for a delay, unless the process is killed first.
   * @throws TerminatedError
   */
  async sleep(delayMs: number): Promise<void> {
    let timer: Timer | undefined;
    const elapsed = new Promise<void>((resolve) => {
      timer = this.system.clock.setTimeout(resolve, delayMs);
    });
    await this.unlessKilled(elapsed).finally(() => timer?.cancel());
  }
}
