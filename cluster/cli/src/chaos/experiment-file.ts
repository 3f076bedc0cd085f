import { existsSync, globSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { UsageError } from "../errors.ts";

/**
 * Finds an experiment by the path of a file or folder, or by the name of one that comes with Flotilla, such as `etcd-leader`. Its path in
 * Flotilla's repository also works everywhere.
 * @param examples the folder with the experiments that come with Flotilla
 * @throws UsageError with the known names if there is none
 */
export function experimentFile(given: string, examples: string): string {
  const path = resolve(given);
  if (existsSync(path)) return path;
  const known = new Map(globSync("**/*.yaml", { cwd: examples }).map((file) => [basename(file, ".yaml"), join(examples, file)]));
  const isPath = given.includes("/") && !given.startsWith("examples/chaos/");
  const found = isPath ? undefined : known.get(basename(given, ".yaml"));
  if (found) return found;
  const names = [...known.keys()].sort().join(", ");
  throw new UsageError(isPath ? `${path}: no such file` : `${given} is neither a file nor a built-in experiment: ${names}`);
}
