import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { PAUSE_COMMAND, PAUSE_IMAGE, pauseBinary, SingleFlight, tool } from "@flotilla/cri";
import { copyBinary } from "@flotilla/oci/copy-binary.ts";
import type Docker from "dockerode";
import { type Pack, pack } from "tar-stream";
import { followProgress, getHttpStatus } from "./api.ts";

/**
 * Returns the command of a pause container that joins the network namespace that is mounted at
 * `file`.
 */
export const pauseInNetwork = (file: string): string[] => [
  "/bin/nsenter",
  `--net=${file}`,
  "--",
  ...PAUSE_COMMAND,
];

/**
 * Returns a function that resolves to the ID of the pause image. The image is built if the daemon
 * doesn't have it, since there may be no registry to pull it from. Each call asks the daemon again,
 * because `docker system prune` may have removed the image.
 */
export function createPauseImage(docker: Docker, name: string): () => Promise<string> {
  const building = new SingleFlight();
  return () => building.join([name], () => ensurePauseImage(docker, name));
}

async function ensurePauseImage(docker: Docker, name: string): Promise<string> {
  try {
    return (await docker.getImage(name).inspect()).Id;
  } catch (error) {
    if (getHttpStatus(error) !== 404 || name !== PAUSE_IMAGE) throw error;
  }
  const archive = pack();
  archive.entry(
    { name: "Dockerfile" },
    `FROM scratch\nCOPY root /\nENTRYPOINT ${JSON.stringify(PAUSE_COMMAND)}\n`,
  );
  archive.entry({ name: `root${PAUSE_COMMAND[0]}`, mode: 0o755 }, pauseBinary());
  await addBinary(archive, tool("nsenter"));
  archive.finalize();
  // tar-stream's streams come from the package "streamx", which doesn't match Node's types.
  const output = await docker.buildImage(archive as unknown as NodeJS.ReadableStream, {
    t: name,
    rm: true,
  });
  await followProgress(docker, output);
  return (await docker.getImage(name).inspect()).Id;
}

/** Adds a binary of the host to root/bin, with its shared libraries. */
async function addBinary(archive: Pack, binary: string): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-pause-"));
  try {
    mkdirSync(join(dir, "root/bin"), { recursive: true });
    await copyBinary(join(dir, "root"), binary);
    for (const entry of readdirSync(dir, { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name);
      if (entry.isFile()) {
        archive.entry({ name: relative(dir, path), mode: 0o755 }, readFileSync(path));
      }
    }
  } finally {
    rmSync(dir, { recursive: true });
  }
}
