import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path/posix";
import { test } from "node:test";
import { allFiles, allSources, ROOT, WORKSPACES } from "./sources.ts";

/**
 * Files that are not imported but run or used from outside: programs, tests, and the index.ts of
 * each library.
 */
const ENTRY = /\.test\.tsx?$|\/src\/(main|index)\.ts$|^tools\/|\.config\.[mc]?[jt]s$/;
/**
 * Tools discover these files by convention: git, GitHub, npm, Docker, Helm, the compiler, the
 * linter and the drill runner.
 */
const FOR_TOOLS =
  /^(deploy\/helm|\.github|learn\/drills)\/|(^|\/)(\.[a-z]+ignore|\.gitattributes|package(-lock)?\.json|tsconfig\.json|biome\.json|buf\.yaml|docker-compose\.yml|Dockerfile)$/;
/** Examples are programs of their own, which documents and other programs name. */
const SOURCE = /^(?!examples\/).*\.tsx?$/;
const BINARY_ASSET = /\.(png|gif|ico|svg|woff2)$/;
/** Scripts choose one of these files by the name that the user enters. */
const CHOSEN_BY_NAME = /^tests\/perf\/(bench|soak)\/[^/]+\.ts$/;

/**
 * Returns the files to which a text refers, either by an import or by the path of a program to
 * start.
 */
function referencedFiles(path: string, text: string): string[] {
  const literals = [...text.matchAll(/["'`]([^"'`\s]+)["'`]/g)].map((match) => match[1]!);
  return literals.flatMap((literal) => {
    const [, name, rest] = /^(@flotilla\/[^/]+)(?:\/(.+))?$/.exec(literal) ?? [];
    const workspace = WORKSPACES.find(({ manifest }) => manifest.name === name);
    if (workspace) {
      return [
        join(
          workspace.directory,
          workspace.manifest.exports?.[`./${rest}`] ?? `src/${rest ?? "index.ts"}`,
        ),
      ];
    }
    return /\.(ts|tsx|mjs)$/.test(literal) ? [join(dirname(path), literal), join(literal)] : [];
  });
}

test("every file is used by a program or a test", () => {
  const files = allSources();
  const reached = new Set(
    [...files.keys()].filter((path) => ENTRY.test(path) || CHOSEN_BY_NAME.test(path)),
  );
  for (const path of reached) {
    for (const next of referencedFiles(path, files.get(path)!)) {
      if (files.has(next)) reached.add(next);
    }
  }
  assert.deepEqual(
    [...files.keys()].filter((path) => !reached.has(path)),
    [],
    "nothing uses these files",
  );
});

/**
 * Data, documents, images and scripts aren't imported. They count as used if another file mentions
 * their name, or the name of a directory that is read in its entirety. Each document needs a link
 * to be discoverable.
 */
test("every non-source file is referenced by another file", () => {
  const paths = allFiles();
  const texts = paths
    .filter((path) => !BINARY_ASSET.test(path))
    .map((path) => ({ path, text: readFileSync(join(ROOT, path), "utf8") }));

  const isUsed = (path: string): boolean => {
    const dir = dirname(path);
    const name = basename(path, ".ts"); // build scripts omit the extension
    const workspace =
      WORKSPACES.find(({ directory }) => path.startsWith(`${directory}/`))?.directory ??
      path.split("/", 2).join("/");
    const segment = new RegExp(`["'\`/]${basename(dir)}["'\`/]`);

    return texts.some((other) => {
      if (other.path === path) return false;
      if (other.text.includes(name)) return true;
      if (/^(docs|tools)\/|\/src\/[^/]+$/.test(path) || !dir.includes("/")) return false;
      return (
        other.text.includes(dir) ||
        (other.path.startsWith(`${workspace}/`) &&
          SOURCE.test(other.path) &&
          segment.test(other.text))
      );
    });
  };

  const unused = paths.filter(
    (path) => !SOURCE.test(path) && !FOR_TOOLS.test(path) && !isUsed(path),
  );
  assert.deepEqual(unused, [], "no file references these files");
});
