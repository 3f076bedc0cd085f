// The npm workspaces of Flotilla's own code, from the root package.json. This also runs before anything is installed.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
const manifestOf = (directory) => JSON.parse(readFileSync(join(ROOT, directory, "package.json"), "utf8"));

/** Expands a pattern such as `packages/*`. A trailing asterisk is the only wildcard. */
function expand(pattern) {
  if (!pattern.endsWith("/*")) return [pattern];
  const parent = pattern.slice(0, -"/*".length);
  return readdirSync(join(ROOT, parent)).map((name) => `${parent}/${name}`);
}

/** Returns each workspace's directory, relative to the repository root, and its package.json. Examples and tests are left out. */
export function workspaces() {
  return manifestOf(".")
    .workspaces.filter((pattern) => !/^(examples|tests)\b/.test(pattern))
    .flatMap(expand)
    .filter((directory) => existsSync(join(ROOT, directory, "package.json")))
    .map((directory) => ({ directory, manifest: manifestOf(directory) }));
}
