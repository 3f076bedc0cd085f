// `npm run build -- packages` packs the npm packages into one directory: `flotilla`, which has the
// CLI and all components, and the libraries.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { buildComponents } from "../lib/command.ts";
import { stageCli } from "./cli.ts";
import { stageLibraries } from "./libraries.ts";

/**
 * Writes the contents of the selected packages below `staging`, and returns their directories.
 * @param names of packages or of a scope. An empty list selects all
 */
function stage(names: string[], staging: string): string[] {
  const isSelected = (name: string) =>
    names.length === 0 || names.includes(name) || names.includes(dirname(name));
  const directories: string[] = [];
  if (isSelected("flotilla")) {
    // `npm test` has just built everything.
    if (!process.env.FLOTILLA_TEST_BUILT) buildComponents();
    directories.push(stageCli(staging));
  }
  if (names.length === 0 || names.some((name) => name !== "flotilla")) {
    directories.push(
      ...stageLibraries(staging).filter((path) => isSelected(relative(staging, path))),
    );
  }
  const unknown = names.filter(
    (name) => !directories.some((path) => `${relative(staging, path)}/`.startsWith(`${name}/`)),
  );
  if (unknown.length > 0) throw new Error(`unknown package: ${unknown.join(", ")}`);
  return directories;
}

/** Prints the path of each tarball to stdout. */
export function main(args: string[]): void {
  const { values, positionals: names } = parseArgs({
    args,
    options: { to: { type: "string" } },
    allowPositionals: true,
  });

  const target = resolve(values.to ?? "releases");
  const staging = mkdtempSync(join(tmpdir(), "flotilla-package-"));

  try {
    const directories = stage(names, staging);
    mkdirSync(target, { recursive: true });
    const packed = spawnSync(
      "npm",
      ["pack", "--silent", "--pack-destination", target, ...directories],
      { encoding: "utf8" },
    );
    if (packed.status !== 0) {
      throw new Error(`npm pack failed: ${packed.stderr}`, { cause: packed.error });
    }

    for (const name of packed.stdout.trim().split("\n")) {
      const file = join(target, name);
      console.error(`${Math.ceil(statSync(file).size / 1000)} kB  ${name}`);
      console.log(relative(process.cwd(), file) || file);
    }
    if (directories.includes(join(staging, "flotilla"))) {
      console.error("Try it in an empty directory: npx --package=FILE flotilla up");
    }
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
