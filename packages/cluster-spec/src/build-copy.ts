// A cluster runs from its own copy of Flotilla's build, in its state directory, so rebuilding,
// updating or moving the installation doesn't change it. Invariants:
// 1. The copy shares no file with the installation, which may be overwritten in place.
// 2. It appears as a whole, with the list of its files, and is only replaced on request.
// 3. It has the layout of an installation, so its programs find the labs and examples.

import {
  chmodSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { copyFile, rm } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import { copyCodeCache } from "./code-cache.ts";
import type { Install } from "./install.ts";
import { FLOTILLA_PATHS, NODE_INSTALL } from "./node-paths.ts";

export type Build = Pick<Install, "node" | "dist">;

/** The directories that Flotilla reads at run time, relative to the parent of `dist`. */
export const RUNTIME_DIRECTORIES = [
  "dist",
  "learn/images",
  "learn/labs",
  "learn/drills",
  "examples/chaos",
  "examples/clusters",
  "examples/databases",
  "examples/dockercoins",
  "examples/hosts",
];

/** Excludes source maps, V8's caches, the build's own files and the DockerCoins images. */
export const isRuntimeFile = (path: string): boolean =>
  !/\.map$|[.-]cache$|\.built$|\.new-\d+$|\/dockercoins\/dist(\/|$)/.test(path);

const NODE = "bin/node";
/** The size in bytes of each file of a copy, by its relative path. */
const CONTENTS = "contents.json";

export const getCopyDirectory = (stateDir: string): string => join(stateDir, "build");

export const getBuildCopy = (stateDir: string): Build => ({
  node: join(getCopyDirectory(stateDir), NODE),
  dist: join(getCopyDirectory(stateDir), "dist"),
});

/**
 * Returns whether a build is part of Flotilla's container image, which never changes, and needs no
 * copy.
 */
export const isInImage = ({ dist }: Build): boolean =>
  dist === NODE_INSTALL.dist && existsSync(`${FLOTILLA_PATHS.installation}/start.sh`);

/**
 * Gives a cluster a copy of a build, in place of the one that it has. Don't call it concurrently
 * for one cluster.
 * @throws Node's system error, for example if the disk is full. The old copy then stays
 */
export async function copyBuild(build: Build, stateDir: string): Promise<void> {
  const directory = getCopyDirectory(stateDir);
  const staging = `${directory}.new`;
  const remove = (path: string) => rm(path, { recursive: true, force: true });
  const files = [...listFiles(build)].map(([path, source]) => ({
    path,
    source,
    target: join(staging, path),
  }));

  await remove(staging);
  try {
    for (const parent of new Set(files.map(({ target }) => dirname(target)))) {
      mkdirSync(parent, { recursive: true });
      // Components that don't run as root read it too, whatever the user's umask is.
      chmodSync(parent, 0o755);
    }
    // No copying may still be under way when the directory is removed.
    const copies = files.map(({ source, target }) =>
      copyFile(source, target, constants.COPYFILE_FICLONE),
    );
    await Promise.allSettled(copies);
    await Promise.all(copies);
    for (const { path, source, target } of files) {
      if (/^dist\/[^/]+\.js$/.test(path)) copyCodeCache(source, target);
    }

    const sizes = files.map(({ path, target }) => [path, statSync(target).size]);
    writeFileSync(join(staging, CONTENTS), JSON.stringify(Object.fromEntries(sizes)));
    await remove(directory);
    renameSync(staging, directory);
  } finally {
    await remove(staging);
  }
}

/**
 * Returns whether a cluster has a copy of which no file is missing or cut off, as after a power
 * failure.
 */
export function hasIntactCopy(stateDir: string): boolean {
  const sizes = readSizes(stateDir);
  const hasSize = ([path, size]: [string, unknown]) =>
    statSync(join(getCopyDirectory(stateDir), path), { throwIfNoEntry: false })?.size === size;
  return sizes.has(NODE) && [...sizes].every(hasSize);
}

/**
 * Returns whether a cluster has an intact copy of this build. Node.js is only compared by its size.
 */
export function isCopyOf(build: Build, stateDir: string): boolean {
  const sizes = readSizes(stateDir);
  const files = listFiles(build);
  const isSame = ([path, source]: [string, string]) =>
    sizes.get(path) === statSync(source).size &&
    (path === NODE ||
      readFileSync(source).equals(readFileSync(join(getCopyDirectory(stateDir), path))));
  return sizes.size === files.size && hasIntactCopy(stateDir) && [...files].every(isSame);
}

const readSizes = (stateDir: string): Map<string, unknown> =>
  new Map(Object.entries(readOptionalJson(join(getCopyDirectory(stateDir), CONTENTS)) ?? {}));

/** Returns the absolute path of each file of a build, by its relative path in a copy. */
function listFiles({ node, dist }: Build): Map<string, string> {
  const root = dirname(dist);
  const listBelow = (directory: string): string[] =>
    (unlessErrorCode(["ENOENT"], () => readdirSync(directory, { withFileTypes: true })) ?? [])
      .filter(({ name }) => isRuntimeFile(join(directory, name)))
      .flatMap((entry) => {
        const path = join(directory, entry.name);
        if (entry.isDirectory()) return listBelow(path);
        return statSync(path, { throwIfNoEntry: false })?.isFile() ? [path] : [];
      });

  const files = new Map([[NODE, node]]);
  for (const directory of RUNTIME_DIRECTORIES) {
    for (const path of listBelow(join(root, directory))) files.set(relative(root, path), path);
  }
  return files;
}
