// Finds the tests that the changes on this branch affect.
import { existsSync } from "node:fs";
import { dirname, join, relative } from "node:path/posix";
import { fileURLToPath } from "node:url";
import { exitWithUsage } from "../lib/command.ts";
import { git, ROOT, readText, workspaces } from "../lib/repository.ts";

const SOURCE_FILE = /\.(ts|tsx|mjs)$/;

/**
 * Returns the files that differ from the merge base with `main`, whether they are committed or not.
 */
export function listChangedFiles(): string[] {
  // A clone of another branch only has the remote's, and a shallow one has neither.
  const refs = git("for-each-ref", "--format=%(refname)", "refs/heads/main", "refs/remotes/*/main");
  const [main] = refs.split("\n");
  if (!main) exitWithUsage("--changed needs the branch main: git fetch origin main:main");

  const base = git("merge-base", "HEAD", main);
  return [
    git("diff", "--name-only", "--no-renames", base),
    git("ls-files", "--others", "--exclude-standard"),
  ]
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
function listImports(path: string): string[] {
  const text = readText(path).replace(/^(import|export) type [^;]*;/gm, "");
  return (text.match(/(?<=(?:from|import)\s*\(?\s*["'])[^"']+(?=["'])/g) ?? [])
    .flatMap((specifier) => resolveImport(path, specifier) ?? [])
    .filter((imported) => SOURCE_FILE.test(imported) && existsSync(join(ROOT, imported)));
}

/**
 * Returns the files and directories that a source file may read: its strings that look like paths,
 * up to the first wildcard, resolved against both its own directory and the root.
 */
function listNamedPaths(source: string): string[] {
  return (readText(source).match(/(?<=["`])[\w-]*[./][\w./-]+/g) ?? [])
    .flatMap((text) => [join(dirname(source), text), text.replace(/^(\.\.\/)+/, "")])
    .map((path) => path.replace(/\/$/, ""))
    .filter((path) => !source.startsWith(`${path}/`));
}

/**
 * Returns all tests of the changed workspaces, and the other tests that import a changed source
 * file or name a changed data file, directly or through their imports.
 */
export function findAffectedTests(tests: string[], changed: string[]): string[] {
  if (changed.length === 0) return [];
  if (changed.includes("package-lock.json")) return tests;

  const changedWorkspaces = workspaces()
    .map(({ directory }) => `${directory}/`)
    .filter((prefix) => changed.some((path) => path.startsWith(prefix)));
  const importers = new Map<string, string[]>();
  const visited = new Set(tests);
  for (const path of visited) {
    for (const imported of listImports(path)) {
      visited.add(imported);
      importers.set(imported, [...(importers.get(imported) ?? []), path]);
    }
  }

  const data = changed.filter((path) => !SOURCE_FILE.test(path));
  const hasChanged = (path: string) => data.some((file) => `${file}/`.startsWith(`${path}/`));
  const readers = [...visited].filter((source) => listNamedPaths(source).some(hasChanged));

  const affected = new Set([...changed, ...readers]);
  for (const path of affected) {
    for (const importer of importers.get(path) ?? []) affected.add(importer);
  }
  return tests.filter(
    (path) => affected.has(path) || changedWorkspaces.some((prefix) => path.startsWith(prefix)),
  );
}
