// Builds Flotilla's image from deploy/Dockerfile, for each architecture that this host can run.
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatError, run } from "../lib/command.ts";
import { ROOT, readText } from "../lib/repository.ts";

export const ARCHITECTURES = ["amd64", "arm64"];
const HOST_ARCHITECTURE = process.arch === "x64" ? "amd64" : process.arch;

const buildx = (...args: string[]) =>
  spawnSync("docker", ["buildx", ...args], { encoding: "utf8" });

/** Returns whether Docker can run binaries of this architecture during a build. */
function canBuild(architecture: string): boolean {
  if (architecture === HOST_ARCHITECTURE) return true;
  const { status, stdout } = buildx("inspect", "--bootstrap");
  return status === 0 && stdout.includes(`linux/${architecture}`);
}

/** Returns the architectures that this host can build, those that it can't, and why not. */
export function imagePlan(): { supported: string[]; unsupported: string[]; reason: string } {
  if (spawnSync("docker", ["version"]).status !== 0) {
    return { supported: [], unsupported: ARCHITECTURES, reason: "no Docker engine is reachable" };
  }
  const supported = ARCHITECTURES.filter(canBuild);
  return {
    supported,
    unsupported: ARCHITECTURES.filter((architecture) => !supported.includes(architecture)),
    reason:
      "it needs `docker buildx` and an emulator, which `docker run --privileged tonistiigi/binfmt --install all` adds",
  };
}

/** Returns the tag of one architecture's image, given the tag of the multi-architecture image. */
export const tagFor = (name: string, architecture: string): string => `${name}-${architecture}`;

/**
 * Makes the architecture-independent stages of the Dockerfile run natively, which is several times
 * as fast as emulation. The Dockerfile can't say this itself, because Docker's legacy builder
 * doesn't define BUILDPLATFORM.
 */
export const withNativeStages = (dockerfile: string): string =>
  dockerfile.replace(
    /^FROM (?=\$\{NODE_IMAGE\} AS (?:manifests|bundles)$)/gm,
    "FROM --platform=$BUILDPLATFORM ",
  );

/**
 * Builds the image for one architecture.
 * @param flags additional flags of `docker build`
 * @throws Error if the build fails
 */
export function buildImage(architecture: string, image: string, flags: string[] = []): void {
  const directory = mkdtempSync(join(tmpdir(), "flotilla-image-"));
  try {
    const file = join(directory, "Dockerfile");
    const dockerfile = readText("deploy/Dockerfile");
    writeFileSync(file, buildx("version").status === 0 ? withNativeStages(dockerfile) : dockerfile);
    const args = [
      "build",
      `--platform=linux/${architecture}`,
      "--tag",
      image,
      "--file",
      file,
      ...flags,
      ".",
    ];
    // With an attestation, the image would itself be a manifest list, and couldn't be part of the
    // one that `publishCommands` creates.
    run("docker", args, { BUILDX_NO_DEFAULT_ATTESTATIONS: "1" });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/**
 * Returns the arguments of the `docker` commands that publish the images of several architectures
 * under one name.
 */
export const publishCommands = (name: string, images: string[]): string[][] => [
  ...images.map((image) => ["push", image]),
  ["buildx", "imagetools", "create", "--tag", name, ...images],
];

/**
 * Builds a release's image for each architecture, and saves it as a file for `docker load`.
 * @returns the tags of the images that can be published
 * @throws Error if Docker already has an image of this name, whose tag would be lost, or if the
 *   image would trust a company's CA
 */
export function saveImages(name: string, architectures: string[], directory: string): string[] {
  if (spawnSync("docker", ["image", "inspect", name]).status === 0) {
    throw new Error(`the image ${name} already exists; remove it with: docker image rm ${name}`);
  }

  if (existsSync(join(ROOT, "company-ca.pem"))) {
    throw new Error("the published image would trust company-ca.pem; move it out of the clone");
  }

  const publishable: string[] = [];

  for (const architecture of architectures) {
    const image = tagFor(name, architecture);
    try {
      buildImage(architecture, image);
      publishable.push(image);
    } catch (error) {
      console.log(formatError(error));
      if (architecture !== HOST_ARCHITECTURE) {
        console.log(
          `There is no image for ${architecture}, because the Dockerfile failed to build.`,
        );
        continue;
      }

      console.log(
        "The Dockerfile failed to build, so the image is assembled from this host's binaries. Test it, but don't publish it.",
      );
      run("sh", ["deploy/build-image.sh", image]);
    }

    // The release's Compose file and chart name the image without its architecture.
    const archive = join(directory, `${image.replace(/[/:]/g, "-")}.tar`);
    run("docker", ["tag", image, name]);
    try {
      run("docker", ["save", "--output", archive, name]);
    } finally {
      run("docker", ["image", "rm", name]);
    }
    run("gzip", [archive]);
  }

  return publishable;
}
