import { cpSync, existsSync, readFileSync } from "node:fs";
import { join, matchesGlob, relative } from "node:path";
import { ROOT } from "../../support/run.ts";

const readLines = (path: string) => readFileSync(join(ROOT, path), "utf8").split("\n");

/**
 * Copies the build context: .dockerignore excludes everything, allows some paths, and then excludes
 * patterns inside of those.
 */
export function copyBuildContext(target: string): void {
  const rules = readLines(".dockerignore").filter(
    (line) => !["", "*"].includes(line) && !line.startsWith("#"),
  );
  const allowed = rules.filter((rule) => rule.startsWith("!")).map((rule) => rule.slice(1));
  const excluded = rules.filter((rule) => !rule.startsWith("!"));
  const filter = (path: string) =>
    !excluded.some((pattern) => matchesGlob(relative(ROOT, path), pattern));
  for (const path of allowed.filter((path) => existsSync(join(ROOT, path)))) {
    cpSync(join(ROOT, path), join(target, path), { recursive: true, filter });
  }
}
