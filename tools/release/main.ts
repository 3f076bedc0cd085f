// `npm run release -- 0.2.0` makes a release: it checks everything first, sets the version, and builds the packages and images with their
// checksums and a tag. It publishes nothing, but prints the commands for it. `--dry-run` only checks, and says what would happen.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { NODE, ROOT, run } from "./prepare.mjs";
import { released } from "./release/changelog.mjs";
import { writeChart } from "./release/chart.mjs";
import { CHECKS } from "./release/checks.mjs";
import { releasedCompose } from "./release/compose-file.mjs";
import { git } from "./release/git.mjs";
import { buildImages, imagePlan, nameFor, publishing } from "./release/images.mjs";
import { setVersion } from "./release/versions.mjs";

const {
  values: { "dry-run": isDry },
  positionals: [version],
} = parseArgs({ options: { "dry-run": { type: "boolean" } }, allowPositionals: true });
if (!/^\d+\.\d+\.\d+(-[0-9a-z.]+)?$/.test(version ?? "")) {
  console.error("name the version: npm run release -- 0.2.0 [--dry-run]");
  process.exit(2);
}

let isReady = true;
for (const { name, problem } of CHECKS) {
  const wrong = problem(version);
  console.log(wrong ? `✗ ${name}: ${wrong}` : `✓ ${name}`);
  if (wrong) isReady = false;
}
const images = imagePlan();
if (images.impossible.length > 0) console.log(`! no image for ${images.impossible.join(" and ")}: ${images.why}`);

/** Remembers which sources have passed all tests, so that a release that failed afterwards needn't wait for them again. */
const stamp = join(ROOT, "node_modules/.cache/release-tested");
const tree = git("rev-parse", "HEAD^{tree}");
const isTested = existsSync(stamp) && readFileSync(stamp, "utf8") === tree;
const folder = join(ROOT, "releases", version);
const image = `flotilla/machine:${version}`;

if (isDry) {
  console.log(`
A release would
- ${isTested ? "not repeat the tests, which these sources have passed" : "run all tests: npm test, npm test -- --suite packages"}
- set the version ${version} everywhere, date the changes in CHANGELOG.md, and commit both
- write the packages, docker-compose.yml, the Helm chart, ${images.possible.length > 0 ? `the image for ${images.possible.join(" and ")}, ` : ""}and SHA256SUMS into releases/${version}
- make the tag v${version}
- print the commands that publish it${isReady ? "" : "\n\nIt can't be made yet. First mend what is marked with ✗."}`);
  process.exit(isReady ? 0 : 1);
}
if (!isReady) process.exit(1);

if (!isTested) {
  run("npm", ["test"]);
  run("npm", ["test", "--", "--suite", "packages"]);
  mkdirSync(join(ROOT, "node_modules/.cache"), { recursive: true });
  writeFileSync(stamp, tree);
}

const before = git("rev-parse", "HEAD");
try {
  setVersion(version);
  const changelog = join(ROOT, "CHANGELOG.md");
  writeFileSync(changelog, released(readFileSync(changelog, "utf8"), version, new Date().toISOString().slice(0, 10)));
  // The programs name the commit from which they were built, so it must exist first.
  git("commit", "--all", "--message", `Release ${version}`);
  rmSync(folder, { recursive: true, force: true });
  run(NODE, ["tools/package.mjs", "--to", folder]);
  const compose = readFileSync(join(ROOT, "docker-compose.yml"), "utf8");
  writeFileSync(join(folder, "docker-compose.yml"), releasedCompose(compose, image));
  writeChart(version, folder);
  const names = buildImages(image, images.possible, folder).map((architecture) => nameFor(image, architecture));
  const files = readdirSync(folder).sort();
  const sumOf = (file) =>
    createHash("sha256")
      .update(readFileSync(join(folder, file)))
      .digest("hex");
  writeFileSync(join(folder, "SHA256SUMS"), files.map((file) => `${sumOf(file)}  ${file}\n`).join(""));
  git("tag", "--annotate", `v${version}`, "--message", `Flotilla ${version}`);
  explainPublishing(names, files);
} catch (error) {
  // The work tree had no changes, so nothing else is lost.
  git("reset", "--hard", before);
  console.error(`${error.message}\nNothing was released. The version is as before.`);
  process.exit(1);
}

function explainPublishing(names, files) {
  const commands = [
    `git push origin main v${version}`,
    ...files.filter((file) => file.endsWith(".tgz")).map((file) => `npm publish releases/${version}/${file}`),
    ...(names.length > 0 ? publishing(image, names).map((words) => words.join(" ")) : []),
  ];
  console.log(`\nreleases/${version} has ${files.length} files and their checksums. These commands publish them (docs/releasing.md):\n`);
  console.log(commands.join("\n"));
}
