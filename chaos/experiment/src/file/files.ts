import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";

/**
 * Expands a path to experiment files: the file itself, or the YAML files in a directory.
 * @throws Error if there are none
 */
export function filesIn(path: string): string[] {
  if (!existsSync(path)) throw new Error(`${path}: no such file`);
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path).filter((name) => /\.ya?ml$/.test(name));
  // Otherwise a wrong path would count as passed.
  if (names.length === 0) throw new Error(`${path} contains no experiment files (*.yaml)`);
  return names.sort().map((name) => join(path, name));
}
