// Finds the tests that the latest changes concern.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import { ROOT } from "./prepare.mjs";
import { workspaces } from "./workspaces.mjs";

const DIRECTORIES = new Map(workspaces().map(({ directory, manifest }) => [manifest.name, directory]));
const workspaceOf = (path) => [...DIRECTORIES.values()].find((directory) => path.startsWith(`${directory}/`));
const git = (...args) => execFileSync("git", args, { cwd: ROOT, encoding: "utf8" }).split("\n").filter(Boolean);

/** Returns the files that differ from where this branch has left `main`, whether they are committed or not. */
function changedFiles() {
  const [base] = git("merge-base", "HEAD", "main");
  return [...git("diff", "--name-only", base), ...git("ls-files", "--others", "--exclude-standard")];
}

/** Returns the sources that a source imports. Types are left out, since they don't exist any more when a test runs. */
function importsOf(path) {
  const text = readFileSync(join(ROOT, path), "utf8").replace(/^(import|export) type [^;]*;/gm, "");
  return [...text.matchAll(/(?:from|import)\s*\(?\s*["']([^"']+)["']/g)].flatMap(([, specifier]) => {
    const [, name, file = "index.ts"] = /^(@flotilla\/[^/]+)(?:\/(.+))?$/.exec(specifier) ?? [];
    const paths = name ? [`${DIRECTORIES.get(name)}/src/${file}`] : specifier.startsWith(".") ? [join(dirname(path), specifier)] : [];
    return paths.filter((found) => /\.(ts|tsx|mjs)$/.test(found) && existsSync(join(ROOT, found)));
  });
}

/** Returns all tests of the rooms that have changed, and the tests of other rooms that import a changed source. */
export function changedTests(tests) {
  const changed = new Set(changedFiles());
  const changedWorkspaces = new Set([...changed].flatMap((path) => workspaceOf(path) ?? []));
  const importers = new Map();
  const seen = new Set(tests);
  for (const path of seen) {
    for (const imported of importsOf(path)) {
      seen.add(imported);
      importers.set(imported, [...(importers.get(imported) ?? []), path]);
    }
  }
  const concerned = new Set(changed);
  for (const path of concerned) for (const importer of importers.get(path) ?? []) concerned.add(importer);
  return tests.filter((path) => changedWorkspaces.has(workspaceOf(path)) || concerned.has(path));
}
