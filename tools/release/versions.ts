// Reads and sets Flotilla's version in all files that contain it.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { glob, ROOT, readText, workspaces } from "../lib/repository.ts";

const LOCK_FILE = "package-lock.json";
/** Matches the versions with which workspaces depend on each other. */
const WORKSPACE_DEPENDENCY = /(?<="@flotilla\/[\w-]+": ")[^"]+/g;

interface LockFile {
  version: string;
  packages: Record<string, { version?: string }>;
}

/** Returns each file, with a pattern that matches the version in it. */
function versionedFiles(): { path: string; pattern: RegExp }[] {
  const manifests = [
    "package.json",
    "tests/package.json",
    ...workspaces().map(({ directory }) => `${directory}/package.json`),
  ];
  return [
    ...manifests.map((path) => ({ path, pattern: /(?<=^ {2}"version": ")[^"]+/gm })),
    ...[...manifests, LOCK_FILE].map((path) => ({ path, pattern: WORKSPACE_DEPENDENCY })),
    { path: "packages/base/src/version.ts", pattern: /(?<=FLOTILLA_VERSION = ")[^"]+/g },
    { path: "deploy/helm/flotilla/Chart.yaml", pattern: /(?<=^version: )\S+/gm },
    { path: "deploy/kubernetes.yaml", pattern: /(?<=helm\.sh\/chart: flotilla-)\S+/g },
    // The golden files with kubectl's output.
    ...glob("tests/e2e/cluster/sessions/*.txt").map((path) => ({
      path,
      pattern: /(?<=\+flotilla\.)\d+\.\d+\.\d+/g,
    })),
  ];
}

/** Maps each version that occurs to the first file that has it. */
export function currentVersions(): Map<string, string> {
  const versions = new Map<string, string>();
  for (const { path, pattern } of versionedFiles()) {
    for (const version of readText(path).match(pattern) ?? []) {
      if (!versions.has(version)) versions.set(version, path);
    }
  }
  return versions;
}

export function setVersion(version: string): void {
  for (const { path, pattern } of versionedFiles()) {
    const text = readText(path);
    const updated = text.replace(pattern, version);
    if (updated !== text) writeFileSync(join(ROOT, path), updated);
  }
  const lock: LockFile = JSON.parse(readText(LOCK_FILE));
  lock.version = version;
  // The workspaces are the entries outside of node_modules.
  for (const [path, entry] of Object.entries(lock.packages)) {
    if (!path.includes("node_modules/") && entry.version) entry.version = version;
  }
  writeFileSync(join(ROOT, LOCK_FILE), `${JSON.stringify(lock, undefined, 2)}\n`);
}
