import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import { type Clock, sleep } from "@flotilla/base";

/**
 * Returns the log files of a component's containers, newest first.
 * @param podLogs the node's pod log directory
 */
export function containerLogs(podLogs: string, component: string): string[] {
  if (!existsSync(podLogs)) return [];
  const files = readdirSync(podLogs)
    .filter((name) => name.startsWith("kube-system_"))
    .map((name) => join(podLogs, name, component))
    .filter((path) => existsSync(path))
    .flatMap((path) => readdirSync(path).map((name) => join(path, name)))
    .filter((path) => existsSync(path));
  return files.sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
}

/**
 * Returns the path of the log of the container that ran before a component's newest one, or
 * undefined if there was none.
 */
export const previousContainerLog = (podLogs: string, component: string): string | undefined =>
  // Each container has a file "<restart count>.log". The others are its rotated logs.
  containerLogs(podLogs, component).filter((path) => /\/\d+\.log$/.test(path))[1];

/**
 * Returns the components that have logs on a node.
 * @param podLogs the node's pod log directory
 */
export function loggedComponents(podLogs: string): string[] {
  if (!existsSync(podLogs)) return [];
  const pods = readdirSync(podLogs).filter((name) => name.startsWith("kube-system_"));
  return [...new Set(pods.flatMap((name) => readdirSync(join(podLogs, name))))];
}

/**
 * The container runtime puts "<time> <stream> <tag> " in front of each line. This matches that
 * prefix, so that it can be removed.
 */
export const CRI_PREFIX = /^\S+ (stdout|stderr) [FP] /gm;

const FOLLOW_POLL_MS = 200;
const CHUNK_BYTES = 64 * 1024;

/**
 * Yields the last `tail` lines, or all if `tail` is -1. With `follow` it then yields what is added
 * until `signal` is aborted.
 */
export async function* readLog(
  file: string,
  tail: number,
  follow: boolean,
  clock: Clock,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const clean = (text: string) => Buffer.from(text.replace(CRI_PREFIX, ""));
  const text = readFileSync(file, "utf8");
  const lines = text.split("\n");
  yield clean(tail < 0 ? text : lines.slice(-tail - 1).join("\n"));
  if (!follow) return;
  const fd = openSync(file, "r");
  try {
    let at = Buffer.byteLength(text);
    const chunk = Buffer.alloc(CHUNK_BYTES);
    while (!signal.aborted) {
      const size = fstatSync(fd).size;
      if (size < at) at = 0;
      const count = size > at ? readSync(fd, chunk, 0, Math.min(CHUNK_BYTES, size - at), at) : 0;
      at += count;
      if (count > 0) {
        yield clean(chunk.toString("utf8", 0, count));
      } else {
        await sleep(clock, FOLLOW_POLL_MS, signal);
      }
    }
  } finally {
    closeSync(fd);
  }
}
