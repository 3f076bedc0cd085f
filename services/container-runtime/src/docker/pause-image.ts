import { pauseBinary } from "@flotilla/cri";
import type Docker from "dockerode";
import { pack } from "tar-stream";
import { PAUSE_IMAGE } from "../flags.ts";
import { followProgress, statusOf } from "./api.ts";

export const PAUSE_PATH = "/pause";

/**
 * Returns the id of the pause image. It is built if the daemon doesn't have it, since there may be no registry to pull it from.
 */
export async function ensurePauseImage(docker: Docker, name: string): Promise<string> {
  try {
    return (await docker.getImage(name).inspect()).Id;
  } catch (error) {
    if (statusOf(error) !== 404 || name !== PAUSE_IMAGE) throw error;
  }
  const archive = pack();
  archive.entry({ name: "Dockerfile" }, `FROM scratch\nCOPY pause ${PAUSE_PATH}\nENTRYPOINT ["${PAUSE_PATH}"]\n`);
  archive.entry({ name: "pause", mode: 0o755 }, pauseBinary(process.arch));
  archive.finalize();
  // tar-stream's streams come from the package "streamx", which doesn't match Node's types.
  const output = await docker.buildImage(archive as unknown as NodeJS.ReadableStream, { t: name, rm: true });
  await followProgress(docker, output);
  return (await docker.getImage(name).inspect()).Id;
}
