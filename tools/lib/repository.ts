import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** The root directory of the repository. */
export const ROOT = join(import.meta.dirname, "../..");

/** The fields of a package.json that the tools read. */
export interface Manifest {
  name: string;
  version: string;
  description?: string;
  keywords?: string[];
  license?: string;
  sideEffects?: boolean | string[];
  engines?: Record<string, string>;
  workspaces?: string[];
  bin?: Record<string, string>;
  exports?: Record<string, string>;
  dependencies?: Record<string, string>;
  devDependencies?: Record<string, string>;
  optionalDependencies?: Record<string, string>;
  peerDependencies?: Record<string, string>;
  peerDependenciesMeta?: Record<string, { optional: boolean }>;
  publishConfig?: { access?: string; bin?: Record<string, string> };
}

export interface Workspace {
  /** Relative to the repository root. */
  directory: string;
  manifest: Manifest;
}

/** Reads a file, given its path relative to the repository root. */
export const readText = (path: string): string => readFileSync(join(ROOT, path), "utf8");

/** Reads the package.json of a directory that is relative to the repository root. */
export const readManifest = (directory: string): Manifest =>
  JSON.parse(readText(join(directory, "package.json")));

/**
 * Returns the sorted paths that match any of the patterns. Both are relative to the repository
 * root.
 */
export const glob = (patterns: string | string[]): string[] =>
  globSync(patterns, { cwd: ROOT }).sort();

/** Returns the npm workspaces of Flotilla's own code, without the examples and tests. */
export function workspaces(): Workspace[] {
  const patterns = (readManifest(".").workspaces ?? []).filter(
    (pattern) => !/^(examples|tests)\b/.test(pattern),
  );
  return glob(patterns.map((pattern) => `${pattern}/package.json`))
    .map((path) => dirname(path))
    .map((directory) => ({ directory, manifest: readManifest(directory) }));
}

/**
 * Runs git in the repository and returns its trimmed output.
 * @throws Error with git's message if it fails
 */
export const git = (...args: string[]): string =>
  execFileSync("git", args, {
    cwd: ROOT,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  }).trim();

/** Returns the commit of the working tree, or undefined if the sources aren't a clone. */
export function readCommit(): { commit: string; clean: boolean; date: string } | undefined {
  try {
    // The sources are in a subdirectory of another repository.
    if (git("rev-parse", "--show-prefix") !== "") return undefined;
    const [commit = "", date = ""] = git("log", "-1", "--format=%H %cI").split(" ");
    return {
      commit,
      clean: git("status", "--porcelain", "--untracked-files=no") === "",
      date: `${new Date(date).toISOString().slice(0, 19)}Z`,
    };
  } catch {
    // The sources are not in a repository but, for example, in an image or an archive.
    return undefined;
  }
}
