// `npm run package` writes all npm packages into one folder: `flotilla` with the whole program, and the libraries.
// `npm run package -- --to FOLDER flotilla` writes only this one, and `@flotilla` stands for all libraries.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { writeLibraries } from "./package/libraries.mjs";
import { writeProgram } from "./package/program.mjs";
import { NODE, npmInstall, run } from "./prepare.mjs";

const say = (text) => process.stderr.write(`${text}\n`);
const { values: options, positionals: names } = parseArgs({ options: { to: { type: "string" } }, allowPositionals: true });
const target = resolve(options.to ?? "releases");
const isWanted = (name) => names.length === 0 || names.includes(name) || names.includes(dirname(name));

npmInstall(say);
const folder = mkdtempSync(join(tmpdir(), "flotilla-package-"));
try {
  const packages = [];
  if (isWanted("flotilla")) {
    // `npm test` has just built everything.
    if (!process.env.FLOTILLA_TEST_BUILT) run(NODE, ["tools/build.mjs"]);
    packages.push(writeProgram(folder));
  }
  if (names.length === 0 || names.some((name) => name !== "flotilla")) {
    packages.push(...writeLibraries(folder).filter((path) => isWanted(relative(folder, path))));
  }
  const unknown = names.filter((name) => !packages.some((path) => `${relative(folder, path)}/`.startsWith(`${name}/`)));
  if (unknown.length > 0) throw new Error(`there is no package ${unknown.join(", ")}`);
  mkdirSync(target, { recursive: true });
  const packed = spawnSync("npm", ["pack", "--silent", "--pack-destination", target, ...packages], { encoding: "utf8" });
  if (packed.status !== 0) throw new Error(`npm pack has failed: ${packed.stderr}`);
  for (const name of packed.stdout.trim().split("\n")) {
    const file = join(target, name);
    say(`${Math.ceil(statSync(file).size / 1000)} kB  ${name}`);
    console.log(relative(process.cwd(), file) || file);
  }
  if (isWanted("flotilla")) say("Try it in an empty folder: npx --package=FILE flotilla up");
} finally {
  rmSync(folder, { recursive: true, force: true });
}
