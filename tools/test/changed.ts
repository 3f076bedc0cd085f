// Finds the tests that the changes on this branch affect.
import { existsSync } from "node:fs";
import { dirname, join, relative } from "node:path/posix";
import { fileURLToPath } from "node:url";
import { git, ROOT, readText, workspaces } from "../lib/repository.ts";

/**
 * Returns the files that differ from the merge base with `main`, whether they are committed or not.
 */
function changedFiles(): string[] {
  const base = git("merge-base", "HEAD", "main");
  return [git("diff", "--name-only", base), git("ls-files", "--others", "--exclude-standard")]
    .join("\n")
    .split("\n")
    .filter(Boolean);
}

/** Resolves an import of a file in this repository to its path relative to the root. */
function resolveImport(importer: string, specifier: string): string | undefined {
  if (specifier.startsWith(".")) return join(dirname(importer), specifier);
  if (!specifier.startsWith("@flotilla/")) return undefined;
  try {
    return relative(ROOT, fileURLToPath(import.meta.resolve(specifier)));
  } catch {
    // A string that only looks like an import, or a broken import, which the type check reports.
    return undefined;
  }
}

/**
 * Returns the files that a file imports. Type-only imports are ignored, because they don't exist at
 * run time.
 */
function importsOf(path: string): string[] {
  const text = readText(path).replace(/^(import|export) type [^;]*;/gm, "");
  return (text.match(/(?<=(?:from|import)\s*\(?\s*["'])[^"']+(?=["'])/g) ?? [])
    .flatMap((specifier) => resolveImport(path, specifier) ?? [])
    .filter((imported) => /\.(ts|tsx|mjs)$/.test(imported) && existsSync(join(ROOT, imported)));
}

/**
 * Returns all tests of the changed workspaces, and the other tests that import a changed file,
 * directly or indirectly.
 */
export function changedTests(tests: string[]): string[] {
  const changed = changedFiles();
  const changedWorkspaces = workspaces()
    .map(({ directory }) => `${directory}/`)
    .filter((prefix) => changed.some((path) => path.startsWith(prefix)));
  const importers = new Map<string, string[]>();
  const visited = new Set(tests);
  for (const path of visited) {
    for (const imported of importsOf(path)) {
      visited.add(imported);
      importers.set(imported, [...(importers.get(imported) ?? []), path]);
    }
  }
  const affected = new Set(changed);
  for (const path of affected)
    for (const importer of importers.get(path) ?? []) affected.add(importer);
  return tests.filter(
    (path) => affected.has(path) || changedWorkspaces.some((prefix) => path.startsWith(prefix)),
  );
}
