import { type FSWatcher, watch } from "node:fs";

/**
 * Reports changes to a directory or file while it exists. The caller must also poll periodically.
 */
export class DirectoryWatcher {
  private readonly path: string;
  private watcher: FSWatcher | undefined;
  private waiting = new AbortController();

  constructor(path: string) {
    this.path = path;
  }

  /** Returns a signal that is aborted at the next change. */
  next(): AbortSignal {
    this.listen();
    this.waiting = new AbortController();
    return this.waiting.signal;
  }

  close(): void {
    this.watcher?.close();
    this.watcher = undefined;
  }

  private listen(): void {
    if (this.watcher) return;
    try {
      this.watcher = watch(this.path, () => this.waiting.abort());
      this.watcher.on("error", () => this.close());
    } catch {
      // The directory doesn't exist yet, or the inotify watch limit is reached. The next call
      // retries.
    }
  }
}
