import { type FSWatcher, watch } from "node:fs";

/** Reports changes in a folder or of a file, as long as it exists. The caller also has to look by itself from time to time. */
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
      // The folder doesn't exist yet, or the kernel has no watch left. The next call tries again.
    }
  }
}
