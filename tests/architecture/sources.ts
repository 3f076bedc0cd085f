import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { workspaces } from "../../tools/lib/repository.ts";

export const ROOT = dirname(dirname(dirname(fileURLToPath(import.meta.url))));

export interface Source {
  /** Path from the repository's root, with forward slashes. */
  path: string;
  /** "packages/raft", "services/etcd", … */
  workspace: string;
  text: string;
  isTest: boolean;
}

export const WORKSPACES = workspaces();

const SKIPPED = new Set(["node_modules", "dist", "gen", "testdata", "public"]);

/**
 * Directories that only tests import: simulations, test helpers, fakes and examples. Another test
 * enforces this.
 */
export const TEST_DIRECTORY = /\/(test|testing|fake|simulation|integration|examples)\//;

/** Returns every TypeScript source in the workspaces, except generated code. */
export function sources(): Source[] {
  return WORKSPACES.flatMap(({ directory }) =>
    [...walk(join(ROOT, directory))].map((file) => {
      const path = relative(ROOT, file).split(sep).join("/");
      return {
        path,
        workspace: directory,
        text: readFileSync(file, "utf8"),
        isTest:
          /\.test\.tsx?$/.test(path) ||
          TEST_DIRECTORY.test(path) ||
          path.startsWith("packages/testing/"),
      };
    }),
  );
}

/**
 * Returns the text of every source, by path. This includes scripts and tests outside the
 * workspaces, since they import workspace files and may be unused themselves.
 */
export function allSources(): Map<string, string> {
  const files = new Map(sources().map(({ path, text }) => [path, text]));
  for (const dir of ["tests", "tools"]) {
    for (const entry of readdirSync(join(ROOT, dir), { withFileTypes: true, recursive: true })) {
      const path = relative(ROOT, join(entry.parentPath, entry.name)).split(sep).join("/");
      if (entry.isFile() && /\.(ts|mjs)$/.test(path) && !path.includes("node_modules")) {
        files.set(path, readFileSync(join(ROOT, path), "utf8"));
      }
    }
  }
  return files;
}

/** Returns the paths of all files in the repository, except those that .gitignore names. */
export function allFiles(): string[] {
  const ignored = readFileSync(join(ROOT, ".gitignore"), "utf8").split("\n");
  const dirs = new Set([
    ".git",
    ...ignored.filter((line) => line.endsWith("/")).map((line) => line.slice(0, -1)),
  ]);
  const extensions = ignored.filter((line) => line.startsWith("*")).map((line) => line.slice(1));
  const found: string[] = [];
  const visit = (dir: string): void => {
    for (const entry of readdirSync(join(ROOT, dir), { withFileTypes: true })) {
      if (dirs.has(entry.name) || extensions.some((extension) => entry.name.endsWith(extension))) {
        continue;
      }
      if (entry.isDirectory()) {
        visit(join(dir, entry.name));
      } else if (entry.isFile()) {
        found.push(join(dir, entry.name).split(sep).join("/"));
      }
    }
  };
  visit("");
  return found;
}

function* walk(dir: string): Generator<string> {
  for (const entry of readdirSync(dir, { withFileTypes: true })) {
    if (SKIPPED.has(entry.name)) continue;
    const path = join(dir, entry.name);
    if (entry.isDirectory()) {
      yield* walk(path);
    } else if (/\.tsx?$/.test(entry.name)) {
      yield path;
    }
  }
}

/** Returns the module specifiers that a source imports, including type-only imports. */
export function imports(text: string): string[] {
  return [...text.matchAll(/(?:from|import)\s*\(?\s*["']([^"']+)["']/g)].map((m) => m[1]!);
}

/** Returns the source without comments and strings, to search it for calls. */
export function codeOnly(text: string): string {
  return text
    .replace(/\/\*[\s\S]*?\*\//g, "")
    .replace(/(^|[^:])\/\/.*$/gm, "$1")
    .replace(/"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'/g, '""');
}
