import { type Clock, type Random, raceAbort, type Timer } from "@flotilla/base";
import { absolute, FileError, type FileTree } from "./files.ts";
import type { Input, Output } from "./streams.ts";

/** The signals that programs get here, with their numbers. */
export const SIGNALS = { HUP: 1, INT: 2, QUIT: 3, KILL: 9, PIPE: 13, TERM: 15 } as const;
export type Signal = keyof typeof SIGNALS;

/** Thrown in a program that has to end. */
export class Ended extends Error {
  override name = "Ended";
  readonly code: number;

  constructor(code: number) {
    super(`ended with ${code}`);
    this.code = code;
  }
}

/** A program that can be started by its name. */
export interface Program {
  readonly names: readonly string[];
  /** Returns the exit code. @throws Ended */
  run(process: Process): number | Promise<number>;
}

/** All processes of a machine or a container that run, by their numbers. The first one has the number 1. */
export class Processes extends Map<number, Process> {
  /** The number of the newest process. */
  last = 0;

  add(process: Process): number {
    this.set(++this.last, process);
    return this.last;
  }
}

/** A machine or a container, as its programs see it. */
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
  /** Its name and its arguments. */
  readonly words: readonly string[];
  readonly variables: ReadonlyMap<string, string>;
  readonly folder: string;
}

/** A running program. */
export class Process {
  readonly system: System;
  readonly number: number;
  words: readonly string[];
  variables: ReadonlyMap<string, string>;
  folder: string;
  input: Input;
  output: Output;
  errors: Output;
  readonly startedAt_ms: number;
  /** What the program does when a signal arrives. Without an entry, it ends. */
  readonly traps = new Map<Signal, () => void>();
  private readonly ending = new AbortController();
  private readonly closing: (() => void)[] = [];

  constructor({ system, words, variables, folder, input, output, errors }: ProcessOptions) {
    this.system = system;
    this.words = words;
    this.variables = variables;
    this.folder = folder;
    this.input = input;
    this.output = output;
    this.errors = errors;
    this.startedAt_ms = system.clock.now();
    this.number = system.processes.add(this);
  }

  get args(): readonly string[] {
    return this.words.slice(1);
  }

  /** Aborts when the program has to end. */
  get signal(): AbortSignal {
    return this.ending.signal;
  }

  /** Closes something when the program has ended in whatever way. */
  whenOver(close: () => void): void {
    this.closing.push(close);
  }

  /** Runs a program and returns its exit code. Afterwards this process is gone. */
  async run(work: () => number | Promise<number>): Promise<number> {
    try {
      return await this.unlessEnded(Promise.resolve().then(work));
    } catch (error) {
      if (error instanceof Ended) return error.code;
      const { message, path } = error as Error & { path?: string };
      this.errors.write(`${this.words[0]}: ${error instanceof FileError ? `can't open '${path}': ` : ""}${message}\n`);
      return 1;
    } finally {
      this.system.processes.delete(this.number);
      for (const close of this.closing) close();
    }
  }

  /** Returns the path from the root of a file that the program's user has named. */
  path(name: string): string {
    return absolute(name, this.folder);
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
    // As in Linux, the first process of a container only ends by signals for which it has a trap, so that nothing ends it by mistake.
    if (this.number !== 1) this.end(128 + SIGNALS[signal]);
  }

  /** Ends the program at once. */
  end(code: number): void {
    this.ending.abort(new Ended(code));
  }

  /** Waits for something. @throws Ended as soon as the program has to end */
  unlessEnded<T>(work: Promise<T>): Promise<T> {
    return raceAbort(this.signal, work);
  }

  /** @throws Ended */
  async sleep(delay_ms: number): Promise<void> {
    let timer: Timer | undefined;
    const over = new Promise<void>((resolve) => {
      timer = this.system.clock.setTimeout(resolve, delay_ms);
    });
    await this.unlessEnded(over).finally(() => timer?.cancel());
  }
}
