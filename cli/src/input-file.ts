import {
  createReadStream,
  createWriteStream,
  mkdtempSync,
  realpathSync,
  rmSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { UsageError } from "@flotilla/cluster-client/errors.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

export const isStdin = (path: string): boolean => path === "-" || path === "/dev/stdin";

/**
 * Calls `use` with a path at which another process can read an input. Standard input and other
 * pipes are first copied to a temporary file.
 *
 * @param options.directory where that file is created. /tmp may be in memory, and too small
 * @throws UsageError if a pipe is empty, or the input is a terminal or another device
 */
export async function withInputFile<T>(
  input: string,
  { directory, stdin }: { directory: string; stdin: () => Readable & { isTTY?: boolean } },
  use: (path: string) => Promise<T>,
): Promise<T> {
  if (isStdin(input)) {
    if (stdin().isTTY) {
      throw new UsageError(
        "standard input is a terminal; pipe the archive in (with `docker compose exec`, add -T)",
      );
    }
  } else {
    const stats = statSync(input);
    if (stats.isFile() || stats.isDirectory()) return use(realpathSync(input));
    if (!stats.isFIFO()) throw new UsageError(`${input} is neither a file nor a pipe`);
  }

  const temporary = mkdtempSync(join(directory, "input-"));
  const remove = () => rmSync(temporary, { recursive: true, force: true });
  const onSignal = (signal: NodeJS.Signals) => {
    remove();
    process.kill(process.pid, signal);
  };
  for (const signal of SIGNALS) process.once(signal, onSignal);

  try {
    const copy = join(temporary, "stdin");
    await pipeline(isStdin(input) ? stdin() : createReadStream(input), createWriteStream(copy));
    if (statSync(copy).size === 0) {
      throw new UsageError(`${isStdin(input) ? "standard input" : input} is empty`);
    }

    return await use(copy);
  } finally {
    for (const signal of SIGNALS) process.off(signal, onSignal);
    remove();
  }
}
