// All places that contain Flotilla's version. They change together.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../prepare.mjs";
import { workspaces } from "../workspaces.mjs";

const PROGRAM = "packages/base/src/version.ts";
const LOCK = "package-lock.json";

const filesBelow = (folder, isWanted) =>
  readdirSync(join(ROOT, folder))
    .map((name) => `${folder}/${name}`)
    .filter(isWanted);

/** Each place with a pattern whose first group stands before the version. */
function places() {
  const manifests = ["package.json", "tests/package.json", ...workspaces().map(({ directory }) => `${directory}/package.json`)];
  return [
    ...manifests.map((path) => ({ path, pattern: /^( {2}"version": ")([^"]+)/gm })),
    { path: PROGRAM, pattern: /(FLOTILLA_VERSION = ")([^"]+)/g },
    { path: "deploy/helm/flotilla/Chart.yaml", pattern: /^(version: )(\S+)/gm },
    { path: "deploy/kubernetes.yaml", pattern: /(helm\.sh\/chart: flotilla-)(\S+)/g },
    // The answers of kubectl contain it, too.
    ...filesBelow("tests/e2e/cluster/sessions", (path) => path.endsWith(".txt")).map((path) => ({
      path,
      pattern: /(\+flotilla\.)(\d+\.\d+\.\d+)/g,
    })),
  ];
}

/** Returns every version that is found, each with one of its places. */
export function versionsFound() {
  const found = new Map();
  for (const { path, pattern } of places())
    for (const [, , version] of readFileSync(join(ROOT, path), "utf8").matchAll(pattern)) if (!found.has(version)) found.set(version, path);
  return found;
}

export function setVersion(version) {
  for (const { path, pattern } of places()) {
    const text = readFileSync(join(ROOT, path), "utf8");
    const changed = text.replace(pattern, `$1${version}`);
    if (changed !== text) writeFileSync(join(ROOT, path), changed);
  }
  const lock = JSON.parse(readFileSync(join(ROOT, LOCK), "utf8"));
  lock.version = version;
  // The packages of this repository are those outside of node_modules.
  for (const [path, entry] of Object.entries(lock.packages)) if (!path.includes("node_modules/") && entry.version) entry.version = version;
  writeFileSync(join(ROOT, LOCK), `${JSON.stringify(lock, undefined, 2)}\n`);
}
