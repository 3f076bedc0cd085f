import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { DrillFiles } from "@flotilla/exercises/drills";

/** Reads the `learn/drills` directory, without hidden files and editors' backups. */
export function readDrillFiles(dir: string): DrillFiles {
  const files = readdirSync(dir, { recursive: true, withFileTypes: true }).filter(
    (entry) => entry.isFile() && !/^\.|~$/.test(entry.name),
  );
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [relative(dir, path), readFileSync(path, "utf8")]));
}
