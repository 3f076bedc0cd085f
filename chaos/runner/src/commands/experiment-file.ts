import { existsSync, globSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { UsageError } from "@flotilla/cluster-client/errors.ts";

/**
 * Resolves a file, a directory, or the name of a built-in experiment such as `etcd-leader`. A
 * built-in's path in the repository also works from any directory.
 * @param examples the directory with the built-in experiments
 * @throws UsageError listing the known names if there is no match
 */
export function experimentFile(nameOrPath: string, examples: string): string {
  const path = resolve(nameOrPath);
  if (existsSync(path)) return path;
  // The cluster files that some experiments need aren't experiments.
  const files = globSync("**/*.yaml", { cwd: examples, exclude: ["**/clusters"] });
  const known = new Map(files.map((file) => [basename(file, ".yaml"), join(examples, file)]));
  const isPath = nameOrPath.includes("/") && !nameOrPath.startsWith("examples/chaos/");
  const found = isPath ? undefined : known.get(basename(nameOrPath, ".yaml"));
  if (found) return found;
  const names = [...known.keys()].sort().join(", ");
  throw new UsageError(
    isPath
      ? `${path}: no such file`
      : `${nameOrPath} is neither a file nor a built-in experiment: ${names}`,
  );
}
