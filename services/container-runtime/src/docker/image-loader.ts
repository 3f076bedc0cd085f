// Loads an image from unpacked layers into a Docker daemon, as `docker load` does from an archive.

import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { createReadStream, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import type { StoredImage } from "@flotilla/cri";
import { getPlatform } from "@flotilla/oci";
import { removeTree } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import type Docker from "dockerode";
import { followProgress } from "./api.ts";

/** A layer that the daemon has. */
export interface LoadedLayer {
  /** The directory from which the layer was packed. */
  directory: string;
  /** The digest of that archive, by which the daemon knows the layer. */
  diffId: string;
}

/**
 * The script that packs the directory $1 into the layer archive $2. In the directory, a character
 * device marks a deleted file, as overlayfs expects it. In an archive, the prefix ".wh." does (OCI
 * image layer specification, "Whiteouts").
 */
const PACK_LAYER = `cd "$1"
options='--format=posix --numeric-owner --null --no-recursion --files-from=-'
find . ! -type c -print0 | tar --create --file="$2" --xattrs --xattrs-include=security.capability $options
find . -type c -print0 | tar --append --file="$2" --hard-dereference --transform='s,[^/]*$,.wh.&,' $options`;

interface LoadOptions {
  /** The image's layer directories, the lowest first. */
  directories: readonly string[];
  /** The first of those layers, if the daemon has them. They aren't packed again. */
  loaded: readonly LoadedLayer[];
  /** A directory for temporary files. It is created and removed. */
  staging: string;
  /** The creation time that the daemon shows, in Unix milliseconds. */
  nowMs: number;
}

/**
 * Loads an image without a name. Its layers are repacked, so its ID differs from the original's.
 * @returns the daemon's ID of the image, and its layers, the lowest first
 * @throws Error if a layer can't be packed, or the daemon rejects the image
 */
export async function loadImage(
  docker: Docker,
  image: StoredImage,
  { directories, loaded, staging, nowMs }: LoadOptions,
): Promise<{ id: string; layers: LoadedLayer[] }> {
  const fileNames = directories.map((_, index) => `layer-${index}.tar`);
  mkdirSync(staging, { recursive: true, mode: 0o700 });
  try {
    const layers = [...loaded];
    for (const directory of directories.slice(loaded.length)) {
      const archive = join(staging, `layer-${layers.length}.tar`);
      await run(["sh", "-ec", PACK_LAYER, "sh", directory, archive]);
      // The image store renames a layer before it deletes it, and find(1) omits missing files.
      if (!existsSync(directory)) {
        throw new Error("the image was removed from the cluster meanwhile");
      }
      layers.push({ directory, diffId: await hashFile(archive) });
    }

    const config = JSON.stringify(buildConfig(image, layers, nowMs));
    const manifest = [{ Config: "config.json", Layers: fileNames }];
    writeFileSync(join(staging, "config.json"), config);
    writeFileSync(join(staging, "manifest.json"), JSON.stringify(manifest));
    await send(docker, staging);
    return { id: `sha256:${createHash("sha256").update(config).digest("hex")}`, layers };
  } finally {
    await removeTree(staging);
  }
}

async function hashFile(file: string): Promise<string> {
  const hash = createHash("sha256");
  await pipeline(createReadStream(file, { highWaterMark: 2 ** 20 }), hash);
  return `sha256:${hash.digest("hex")}`;
}

/** Returns an image's configuration in the format of the OCI image specification. */
function buildConfig(image: StoredImage, layers: readonly LoadedLayer[], nowMs: number) {
  const { entrypoint, cmd, env, workdir, user, stopSignal, volumes = [] } = image;
  return {
    ...getPlatform(process.arch),
    created: new Date(nowMs).toISOString(),
    comment: `A copy of the cluster's image ${image.id}`,
    config: {
      Entrypoint: entrypoint,
      Cmd: cmd,
      Env: env,
      WorkingDir: workdir,
      User: user,
      StopSignal: stopSignal,
      Volumes: Object.fromEntries(volumes.map((path) => [path, {}])),
    },
    rootfs: { type: "layers", diff_ids: layers.map(({ diffId }) => diffId) },
    history: layers.map(() => ({ created_by: "" })),
  };
}

/** Sends a directory to the daemon as an archive. If tar fails, the daemon rejects the archive. */
async function send(docker: Docker, directory: string): Promise<void> {
  const tar = spawn("tar", ["--create", "--blocking-factor=512", "--directory", directory, "."], {
    stdio: ["ignore", "pipe", "ignore"],
  });
  tar.on("error", (error) => tar.stdout.destroy(error));
  try {
    await followProgress(docker, await docker.loadImage(tar.stdout));
  } finally {
    tar.kill();
  }
}
