import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

/** Reads the files below a directory by relative path, except hidden files and editors' backups. */
export function readTextFiles(dir: string): Record<string, string> {
  const files = readdirSync(dir, { recursive: true, withFileTypes: true }).filter(
    (entry) => entry.isFile() && !/^\.|~$/.test(entry.name),
  );
  const paths = files.map(({ parentPath, name }) => join(parentPath, name)).sort();
  return Object.fromEntries(paths.map((path) => [relative(dir, path), readFileSync(path, "utf8")]));
}
