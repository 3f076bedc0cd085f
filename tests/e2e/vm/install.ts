// Packs this build of Flotilla for a virtual machine, which has no network to install it from.
import { copyFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { downloadOtherAddons } from "../../../tools/build/addon.ts";
import { downloadFromPackage } from "../../../tools/lib/locked-package.ts";
import { ok, ROOT } from "../../support/run.ts";
import { type Architecture, imageBase } from "./debian.ts";

/** Where Flotilla is, both in the VM and in the image. */
export const INSTALL_DIR = "/opt/flotilla";

const DOCKERFILE = readFileSync(join(ROOT, "deploy/Dockerfile"), "utf8");
const LAST_STAGE = DOCKERFILE.slice(DOCKERFILE.lastIndexOf("\nFROM "));

/** The image's configuration, as arguments of `docker import`. */
export const IMAGE_CHANGES = [
  ...LAST_STAGE.matchAll(/^(ENV|LABEL|VOLUME|EXPOSE|WORKDIR|STOPSIGNAL|ENTRYPOINT|CMD) .*/gm),
].map(([instruction]) => `--change=${instruction}`);

/**
 * Writes two tar files into a directory: Node.js and Flotilla for the VM, and the root file system
 * of Flotilla's image. That has what deploy/Dockerfile would put there, except for kubectl.
 */
export async function packFlotilla(
  architecture: Architecture,
  dir: string,
): Promise<{ files: string; image: string }> {
  const root = join(dir, "root");
  const dist = join(root, INSTALL_DIR, "dist");
  cpSync(join(ROOT, "dist"), dist, {
    recursive: true,
    filter: (path) => !/\.map$/.test(path),
  });
  for (const [, from = "", to = ""] of LAST_STAGE.matchAll(/^COPY (\w\S*) (\/\S+)$/gm)) {
    cpSync(join(ROOT, from), join(root, to), { recursive: true });
  }
  copyFileSync(join(ROOT, "docker-compose.yml"), join(root, INSTALL_DIR, "docker-compose.yml"));
  const node = join(root, "usr/local/bin/node");
  if (architecture.node === process.arch) {
    copyFileSync(process.execPath, node);
  } else {
    writeFileSync(node, downloadFromPackage(`node-linux-${architecture.node}`, "bin/node"), {
      mode: 0o755,
    });
    downloadOtherAddons(dist);
  }

  const archives = { files: join(dir, "flotilla.tar"), image: join(dir, "image.tar") };
  // Docker refuses a tar file that lists a directory twice.
  const contents = [
    "--owner=0",
    "--group=0",
    `--directory=${root}`,
    `.${INSTALL_DIR}`,
    "./usr/local/bin/node",
    "./usr/local/bin/flotilla",
  ];
  await ok("tar", ["--create", `--file=${archives.files}`, ...contents]);
  copyFileSync(await imageBase(architecture), archives.image);
  await ok("tar", ["--append", `--file=${archives.image}`, ...contents]);
  return archives;
}
