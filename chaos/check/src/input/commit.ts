import { statSync } from "node:fs";
import { dirname } from "node:path";
import { CommandError, run } from "@flotilla/process/command.ts";

const TIMEOUT_MS = 5000;

/** Describes the commit that a path is at. Returns undefined if Git or a repository is missing. */
export async function describeCommit(path: string): Promise<string | undefined> {
  const directory = statSync(path).isDirectory() ? path : dirname(path);
  // Without these options, `status` could write the index, or start a program of the repository.
  const git = ["git", "--no-optional-locks", "-c", "core.fsmonitor=false", "-C", directory];
  try {
    const commit = await run([...git, "rev-parse", "--short=12", "HEAD"], {
      timeoutMs: TIMEOUT_MS,
    });
    const changes = await run([...git, "status", "--porcelain", "--", "."], {
      timeoutMs: TIMEOUT_MS,
    });
    return `${commit.trim()}${changes.trim() ? ", with uncommitted changes" : ""}`;
  } catch (error) {
    if (error instanceof CommandError) return undefined;
    throw error;
  }
}
