// Builds the image of Flotilla from deploy/Dockerfile for each architecture that this machine can run.
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT, run } from "../prepare.mjs";

const PLATFORMS = ["amd64", "arm64"];
const own = { x64: "amd64" }[process.arch] ?? process.arch;

const buildx = (...args) => spawnSync("docker", ["buildx", ...args], { encoding: "utf8" });

/** Returns whether Docker can run programs of this architecture during a build. */
function canBuild(architecture) {
  if (architecture === own) return true;
  const { status, stdout } = buildx("inspect", "--bootstrap");
  return status === 0 && stdout.includes(`linux/${architecture}`);
}

/** Returns the architectures that can be built here, and those that can't. */
export function imagePlan() {
  if (spawnSync("docker", ["version"]).status !== 0) return { possible: [], impossible: PLATFORMS, why: "no Docker engine answers" };
  const possible = PLATFORMS.filter(canBuild);
  const impossible = PLATFORMS.filter((architecture) => !possible.includes(architecture));
  return {
    possible,
    impossible,
    why: "it needs `docker buildx` and an emulator, which `docker run --privileged tonistiigi/binfmt --install all` adds",
  };
}

/** Returns the name of the image for one architecture. @param name the one for all */
export const nameFor = (name, architecture) => `${name}-${architecture}`;

/**
 * Returns the Dockerfile in which this machine's own processor runs the stages that make the same files for every architecture. An
 * emulator would need several times as long for them. Docker's old builder doesn't know the variable.
 */
export const crossBuilt = (dockerfile) =>
  dockerfile.replace(/^FROM (?=\$\{NODE_IMAGE\} AS (?:manifests|bundles)$)/gm, "FROM --platform=$BUILDPLATFORM ");

/**
 * Builds the image for one architecture.
 * @param options further ones of `docker build`
 * @throws Error if the build fails
 */
export function buildImage(architecture, image, options = []) {
  const folder = mkdtempSync(join(tmpdir(), "flotilla-image-"));
  try {
    const file = join(folder, "Dockerfile");
    const dockerfile = readFileSync(join(ROOT, "deploy/Dockerfile"), "utf8");
    writeFileSync(file, buildx("version").status === 0 ? crossBuilt(dockerfile) : dockerfile);
    const args = ["build", `--platform=linux/${architecture}`, "--tag", image, "--file", file, ...options, "."];
    // With an attestation, an image would be a list already, and couldn't become a part of the one that `publishing` makes.
    run("docker", args, { BUILDX_NO_DEFAULT_ATTESTATIONS: "1" });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns the commands that publish images of several architectures under one name. Each is a list of words. */
export const publishing = (name, images) => [
  ...images.map((image) => ["docker", "push", image]),
  ["docker", "buildx", "imagetools", "create", "--tag", name, ...images],
];

/**
 * Builds the image of a release for these architectures, and writes each into a file that `docker load` reads.
 * @returns the architectures whose images can be published
 */
export function buildImages(name, architectures, folder) {
  return architectures.filter((architecture) => {
    const image = nameFor(name, architecture);
    const isFromDockerfile = tryToBuild(architecture, image);
    if (!isFromDockerfile && architecture !== own) {
      console.log(`There is no image for ${architecture}, since the Dockerfile has failed.`);
      return false;
    }
    if (!isFromDockerfile) {
      console.log("The image is made from this machine's own programs, since the Dockerfile has failed. Try it, but don't publish it.");
      run("sh", ["deploy/build-image.sh", image]);
    }
    run("sh", ["-c", 'docker save "$1" | gzip >"$2"', "save", image, join(folder, `${image.replace(/[/:]/g, "-")}.tar.gz`)]);
    return isFromDockerfile;
  });
}

function tryToBuild(architecture, image) {
  try {
    buildImage(architecture, image);
    return true;
  } catch (error) {
    console.log(error.message);
    return false;
  }
}
