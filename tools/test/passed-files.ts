// Remembers which files of the suites have passed, so that `--suite NAME --resume` can skip them.
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Result } from "./results.ts";

/** A log with a line for each event: a test file and, if it has passed, a tab and the commit. */
export class PassedFiles {
  private readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** Returns the files whose last run has passed, each with the commit of that run. */
  read(): Map<string, string> {
    const passed = new Map<string, string>();
    const lines = existsSync(this.path) ? readFileSync(this.path, "utf8").split("\n") : [];
    for (const [file = "", commit] of lines.map((line) => line.split("\t"))) {
      if (commit) {
        passed.set(file, commit);
      } else {
        passed.delete(file);
      }
    }
    return passed;
  }

  /** Call this before the files run. Otherwise, an interruption would leave their old results. */
  forget(files: string[]): void {
    this.append(files);
  }

  /** Records the files as passed, unless a test has failed or all were skipped. */
  record(files: string[], results: Result[], commit: string): void {
    const outcomes = new Set(results.map(({ outcome }) => outcome));
    if (outcomes.has("failed") || !outcomes.has("passed")) return;

    const remark = outcomes.has("skipped") ? ", with skipped tests" : "";
    this.append(files.map((file) => `${file}\t${commit}${remark}`));
  }

  private append(lines: string[]): void {
    mkdirSync(dirname(this.path), { recursive: true });
    appendFileSync(this.path, lines.map((line) => `${line}\n`).join(""));
  }
}
