import { createReadStream, createWriteStream, lstatSync } from "node:fs";
import { readdir, rename, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { PodCache } from "../cri/pod-cache.ts";
import type { Runtime } from "../cri/runtime.ts";
import { formatError } from "../errors.ts";

export interface LogRotationSettings {
  maxBytes: number;
  /** The number of files for each container, including the one that is written. */
  maxFiles: number;
  periodMs: number;
}

interface Deps {
  clock: Clock;
  log: Logger;
  podCache: PodCache;
  runtime: Pick<Runtime, "reopenContainerLog">;
}

/**
 * Rotates container logs, like upstream's ContainerLogManager. A log that exceeds the limit is
 * renamed, and the runtime reopens it:
 *
 * 0.log, 0.log.20260102-150405, 0.log.20260102-140000.gz, …
 *
 * The newest rotated file isn't compressed yet, because a client may still be reading it. Logs of
 * Docker containers are skipped: `0.log` is only a symlink there, and Docker rotates them itself.
 */
export async function runLogRotation(
  deps: Deps,
  settings: LogRotationSettings,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    await sleep(deps.clock, settings.periodMs, signal);
    if (signal.aborted) return;
    const running = deps.podCache
      .known()
      .flatMap((pod) => pod.containers.filter((c) => c.state === "running" && c.logPath !== ""));
    for (const { id, name, logPath } of running) {
      await rotateIfLarge(deps, settings, id, logPath).catch((error) =>
        deps.log.warn("could not rotate a log", {
          container: name,
          path: logPath,
          error: formatError(error),
        }),
      );
    }
  }
}

export async function rotateIfLarge(
  { clock, runtime }: Pick<Deps, "clock" | "runtime">,
  settings: LogRotationSettings,
  id: string,
  path: string,
): Promise<void> {
  const file = lstatSync(path, { throwIfNoEntry: false });
  if (!file?.isFile() || file.size < settings.maxBytes) return;
  await removeAndCompress(path, settings.maxFiles - 2);
  const rotated = `${path}.${timestamp(clock.now())}`;
  await rename(path, rotated);
  try {
    await runtime.reopenContainerLog(id);
  } catch (error) {
    // The container keeps writing to the renamed file, so restore its name.
    await rename(rotated, path);
    throw error;
  }
}

/** Removes the oldest files until `kept` are left, and compresses these. */
async function removeAndCompress(path: string, kept: number): Promise<void> {
  const dir = dirname(path);
  const names = (await readdir(dir)).filter((name) => name.startsWith(`${basename(path)}.`)).sort();
  // An earlier kubelet was interrupted.
  for (const name of names.filter((each) => each.endsWith(".tmp"))) await rm(join(dir, name));
  const older = names.filter((name) => !name.endsWith(".tmp"));
  const removed = older.slice(0, Math.max(0, older.length - kept));
  for (const name of removed) await rm(join(dir, name));
  for (const name of older.slice(removed.length)) {
    if (!name.endsWith(".gz")) await compress(join(dir, name));
  }
}

async function compress(path: string): Promise<void> {
  await pipeline(createReadStream(path), createGzip(), createWriteStream(`${path}.tmp`));
  await rename(`${path}.tmp`, `${path}.gz`);
  await rm(path);
}

/** Returns a time such as "20260102-150405". */
const timestamp = (nowMs: number): string =>
  new Date(nowMs).toISOString().slice(0, 19).replaceAll(/[-:]/g, "").replace("T", "-");
