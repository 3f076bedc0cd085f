import { watch } from "node:fs";
import { type FileHandle, open, stat } from "node:fs/promises";
import { type Clock, sleep, undefinedIfMissing } from "@flotilla/base";
import { type LogDeps, type LogOptions, type LogSource, streamFrom } from "./log-stream.ts";

const IDLE_MS = 500;

/**
 * Streams a container's log file for `kubectl logs`. Resolves at the end of the log, or when the
 * signal is aborted.
 */
export const streamLog = (
  path: string,
  options: LogOptions,
  deps: LogDeps,
  signal: AbortSignal,
): Promise<void> => streamFrom(logAt(path, deps.clock), options, deps, signal);

const logAt = (path: string, clock: Clock): LogSource => ({
  open: () => open(path),
  changed: (file, position, signal) => changed(path, file as FileHandle, position, clock, signal),
  replaced: (file) => openIfReplaced(path, file as FileHandle),
});

/**
 * Resolves when the file grows, or after half a second, because a watch doesn't notice every change
 * behind a symlink.
 */
async function changed(
  path: string,
  file: FileHandle,
  position: number,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const wake = new AbortController();
  let watcher: ReturnType<typeof watch> | undefined;
  try {
    watcher = watch(path, () => wake.abort());
    watcher.on("error", () => wake.abort());
  } catch {
    // The file was just renamed by a rotation, and is checked again after the timeout.
  }
  if ((await file.stat()).size <= position) await sleep(clock, IDLE_MS, wake.signal, signal);
  watcher?.close();
}

async function openIfReplaced(path: string, file: FileHandle): Promise<FileHandle | undefined> {
  const [current, opened] = await Promise.all([stat(path).catch(undefinedIfMissing), file.stat()]);
  return current && current.ino !== opened.ino ? open(path).catch(undefinedIfMissing) : undefined;
}
