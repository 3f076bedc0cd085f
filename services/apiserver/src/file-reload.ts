import { readFileSync } from "node:fs";
import type { Clock, Timer } from "@flotilla/base";

/** How often the files are checked for changes. */
const PERIOD_MS = 2_000;

export interface FileReloadHandler {
  /**
   * Takes the new contents of the files, in the order of their paths.
   * @throws Error if they can't be used. The old contents then stay in use.
   */
  use(texts: readonly string[]): void;
  /**
   * Reports why a change has no effect: a file can't be read, or `use` has thrown. The same reason
   * is reported once.
   */
  onError(message: string): void;
}

/**
 * Polls files every two seconds and passes on changed contents, so that a change needs no restart.
 */
export class FileReload {
  private readonly clock: Clock;
  private readonly paths: readonly string[];
  private readonly handler: FileReloadHandler;
  private readonly read: (path: string) => Promise<string>;
  private used: readonly string[];
  /**
   * The contents that were read last, even if `use` has rejected them. The same contents aren't
   * tried twice.
   */
  private lastContents: readonly string[];
  private lastError: string | undefined;
  private timer: Timer | undefined;

  /**
   * Creates a poller for the files at `paths`, which passes changed contents to `handler`.
   * @param texts The contents of the files that are already in use.
   */
  constructor(
    clock: Clock,
    paths: readonly string[],
    texts: readonly string[],
    handler: FileReloadHandler,
    read = readText,
  ) {
    this.clock = clock;
    this.paths = paths;
    this.handler = handler;
    this.read = read;
    this.used = texts;
    this.lastContents = texts;
  }

  start(): void {
    this.timer = this.clock.setInterval(() => void this.check(), PERIOD_MS);
  }

  stop(): void {
    this.timer?.cancel();
  }

  private async check(): Promise<void> {
    try {
      const texts = await Promise.all(this.paths.map(this.read));
      this.lastError = undefined;
      if (same(texts, this.lastContents)) return;
      this.lastContents = texts;
      if (!same(texts, this.used)) this.handler.use(texts);
      this.used = texts;
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.lastError) this.handler.onError(message);
      this.lastError = message;
    }
  }
}

/**
 * Reads synchronously, since asynchronous reads would wake Node's thread pool several times a
 * second for a few small files.
 */
const readText = async (path: string): Promise<string> => readFileSync(path, "utf8");

const same = (a: readonly string[], b: readonly string[]): boolean =>
  a.every((text, i) => text === b[i]);
