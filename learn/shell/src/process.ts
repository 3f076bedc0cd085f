import { type Clock, type Random, raceAbort, type Timer } from "@flotilla/base";
import { absolute, FileError, type FileTree } from "./files.ts";
import type { Input, Output } from "./streams.ts";

/** The supported signals and their numbers. */
export const SIGNALS = { HUP: 1, INT: 2, QUIT: 3, KILL: 9, PIPE: 13, TERM: 15 } as const;
export type Signal = keyof typeof SIGNALS;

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
  /** Returns the exit code. @throws TerminatedError */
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
  readonly startedAt_ms: number;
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
    this.startedAt_ms = system.clock.now();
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

  /** Runs the process to completion, removes it from the process table, and returns its exit code. */
  async run(main: () => number | Promise<number>): Promise<number> {
    try {
      return await this.unlessKilled(Promise.resolve().then(main));
    } catch (error) {
      if (error instanceof TerminatedError) return error.code;
      const { message, path } = error as Error & { path?: string };
      this.errors.write(`${this.words[0]}: ${error instanceof FileError ? `can't open '${path}': ` : ""}${message}\n`);
      return 1;
    } finally {
      this.system.processes.delete(this.pid);
      for (const close of this.cleanups) close();
    }
  }

  /** Resolves a path against the working directory. */
  path(name: string): string {
    return absolute(name, this.dir);
  }

  /** @throws FileError with the name as the user has written it */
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
    // As on Linux, PID 1 ignores signals for which it has no handler, so that it isn't killed by accident.
    if (this.pid !== 1) this.kill(128 + SIGNALS[signal]);
  }

  /** Kills the process with this exit code. */
  kill(code: number): void {
    this.killed.abort(new TerminatedError(code));
  }

  /** Awaits a promise. @throws TerminatedError as soon as the process is killed */
  unlessKilled<T>(promise: Promise<T>): Promise<T> {
    return raceAbort(this.signal, promise);
  }

  /** @throws TerminatedError */
  async sleep(delay_ms: number): Promise<void> {
    let timer: Timer | undefined;
    const elapsed = new Promise<void>((resolve) => {
      timer = this.system.clock.setTimeout(resolve, delay_ms);
    });
    await this.unlessKilled(elapsed).finally(() => timer?.cancel());
  }
}
