// `npm run release` creates a release: it runs all checks, sets the version, builds the packages
// and images with their checksums, and tags the commit. It publishes nothing, but prints the
// commands that do. See docs/guides/releasing.md.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { exitWithUsage, formatError, run } from "../lib/command.ts";
import { git, ROOT, readText } from "../lib/repository.ts";
import { markReleased } from "./changelog.ts";
import { writeChart } from "./chart.ts";
import { PRECONDITIONS } from "./checks.ts";
import { releaseComposeFile } from "./compose-file.ts";
import {
  ARCHITECTURES,
  buildImage,
  imagePlan,
  publishCommands,
  saveImages,
  tagFor,
} from "./images.ts";
import { setVersion } from "./versions.ts";

const USAGE = `Usage:
  npm run release -- MAJOR.MINOR.PATCH [--dry-run]          create a release, such as 0.2.0. --dry-run only runs the checks
  npm run release -- image NAME:TAG [--push] [-- FLAG...]   only build the multi-architecture image. FLAGs are passed to docker build`;

/**
 * Records the Git tree that has passed all tests, so that retrying a failed release doesn't repeat
 * them.
 */
const TESTED_STAMP = join(ROOT, "node_modules/.cache/release-tested");

const [command, ...commandArgs] = process.argv.slice(2);
try {
  if (command === "image") {
    releaseImage(commandArgs);
  } else {
    release(process.argv.slice(2));
  }
} catch (error) {
  console.error(formatError(error));
  process.exitCode = 1;
}

/** Builds the image for amd64 and arm64. With --push, it publishes both under one name. */
function releaseImage(args: string[]): void {
  const end = args.includes("--") ? args.indexOf("--") : args.length;
  const { values, positionals } = parseArgs({
    args: args.slice(0, end),
    options: { push: { type: "boolean" } },
    allowPositionals: true,
  });
  const [name] = positionals;
  // Without a tag, the suffix of an architecture would name another repository.
  if (!name || !/:[\w.-]+$/.test(name) || positionals.length > 1) exitWithUsage(USAGE);
  const { supported, unsupported, reason } = imagePlan();
  if (unsupported.length > 0) {
    throw new Error(`cannot build the image for ${unsupported.join(" and ")}: ${reason}`);
  }

  for (const architecture of supported) {
    buildImage(architecture, tagFor(name, architecture), args.slice(end + 1));
  }
  const images = supported.map((architecture) => tagFor(name, architecture));
  if (values.push) {
    for (const dockerArgs of publishCommands(name, images)) run("docker", dockerArgs);
  }
  console.log(
    values.push
      ? `Published ${name} for ${supported.join(" and ")}.`
      : `Built ${images.join(", ")}`,
  );
}

function release(args: string[]): void {
  const { values, positionals } = parseArgs({
    args,
    options: { "dry-run": { type: "boolean" } },
    allowPositionals: true,
  });
  const [version = ""] = positionals;
  if (!/^\d+\.\d+\.\d+$/.test(version)) exitWithUsage(USAGE);

  let isReady = true;
  for (const { name, check } of PRECONDITIONS) {
    const problem = check(version);
    console.log(problem ? `✗ ${name}: ${problem}` : `✓ ${name}`);
    if (problem) isReady = false;
  }
  const { supported, unsupported, reason } = imagePlan();
  if (unsupported.length > 0) console.log(`! no image for ${unsupported.join(" and ")}: ${reason}`);
  const tree = git("rev-parse", "HEAD^{tree}");
  const isTested = existsSync(TESTED_STAMP) && readFileSync(TESTED_STAMP, "utf8") === tree;

  if (values["dry-run"]) printPlan(version, supported, isTested);
  if (!isReady) {
    throw new Error("\nThe release can't be created yet. First fix what is marked with ✗.");
  }
  if (values["dry-run"]) return;

  if (!isTested) {
    run(".ci/run", []);
    run("npm", ["test", "--", "--suite", "packages"]);
    mkdirSync(dirname(TESTED_STAMP), { recursive: true });
    writeFileSync(TESTED_STAMP, tree);
  }
  const previousCommit = git("rev-parse", "HEAD");
  try {
    createRelease(version, supported);
  } catch (error) {
    // The working tree was clean, so nothing else is lost.
    git("reset", "--hard", previousCommit);
    throw new Error(`${formatError(error)}\nNothing was released, and the version is unchanged.`, {
      cause: error,
    });
  }
}

function printPlan(version: string, architectures: string[], isTested: boolean): void {
  const images = architectures.length > 0 ? `the image for ${architectures.join(" and ")}, ` : "";
  console.log(`
A release would
- ${isTested ? "skip the tests, which this tree has already passed" : "run all tests: .ci/run, npm test -- --suite packages"}
- set the version to ${version} everywhere, date the changes in CHANGELOG.md, and commit both
- write the packages, docker-compose.yml, the Helm chart, ${images}and SHA256SUMS to releases/${version}
- create the tag v${version}
- print the commands that publish it`);
}

function createRelease(version: string, architectures: string[]): void {
  const directory = join(ROOT, "releases", version);
  const image = `flotilla/node:${version}`;
  setVersion(version);
  writeFileSync(
    join(ROOT, "CHANGELOG.md"),
    markReleased(readText("CHANGELOG.md"), version, new Date().toISOString().slice(0, 10)),
  );
  // The bundles embed the commit that they were built from, so it must exist first.
  git("commit", "--all", "--message", `Release ${version}`);
  rmSync(directory, { recursive: true, force: true });
  run(process.execPath, ["tools/build/main.ts", "packages", "--to", directory]);
  writeFileSync(
    join(directory, "docker-compose.yml"),
    releaseComposeFile(readText("docker-compose.yml"), image),
  );
  writeChart(version, directory);
  const images = saveImages(image, architectures, directory);
  const files = readdirSync(directory).sort();
  const checksum = (file: string) =>
    createHash("sha256")
      .update(readFileSync(join(directory, file)))
      .digest("hex");
  writeFileSync(
    join(directory, "SHA256SUMS"),
    files.map((file) => `${checksum(file)}  ${file}\n`).join(""),
  );
  git("tag", "--annotate", `v${version}`, "--message", `Flotilla ${version}`);

  const commands = [
    `git push origin main v${version}`,
    ...files
      .filter((file) => file.endsWith(".tgz"))
      .map((file) => `npm publish releases/${version}/${file}`),
    ...(images.length > 0
      ? publishCommands(image, images).map((dockerArgs) => `docker ${dockerArgs.join(" ")}`)
      : []),
  ];
  console.log(
    `\nreleases/${version} has ${files.length} files and their checksums. These commands publish them (docs/guides/releasing.md):\n`,
  );
  console.log(commands.join("\n"));

  const missing = ARCHITECTURES.filter((each) => !images.includes(tagFor(image, each)));
  if (missing.length > 0) {
    console.log(
      `\n! They publish no image for ${missing.join(" and ")}, where docker-compose.yml and the Helm chart need one. An image made from this host's binaries is only for testing.`,
    );
  }
}
