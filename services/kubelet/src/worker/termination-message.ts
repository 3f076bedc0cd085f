import type { Clock } from "@flotilla/base";
import { ANNOTATION } from "../cri/labels.ts";
import type { ObservedContainer } from "../cri/observed.ts";
import type { HostFiles } from "../files/host-files.ts";
import { allContainers, type Pod } from "../pods/pod.ts";

/**
 * Upstream's limits for the length of a termination message, from the container's file or from its
 * log.
 */
const MAX_FILE_BYTES = 4096;
const MAX_LOG_BYTES = 2048;
const MAX_LOG_LINES = 80;
/** Upstream's limit for all messages of a pod together. Each container gets an equal share. */
const MAX_POD_BYTES = 12 * 1024;

interface Deps {
  clock: Clock;
  files: Pick<HostFiles, "readTail" | "streamLog">;
}

/**
 * Returns the termination message of an exited container: the tail of the file at its
 * terminationMessagePath. If that is empty, the container has failed and its policy allows it, the
 * tail of its log is used. It is truncated if the pod has so many containers that their messages
 * would make its status too large.
 */
export async function terminationMessage(
  deps: Deps,
  pod: Pod,
  container: ObservedContainer,
): Promise<string> {
  const shareBytes = Math.floor(MAX_POD_BYTES / Math.max(1, allContainers(pod).length));
  return Buffer.from(await readMessage(deps, pod, container)).toString("utf8", 0, shareBytes);
}

async function readMessage(deps: Deps, pod: Pod, container: ObservedContainer): Promise<string> {
  const path = container.annotations[ANNOTATION.terminationLog];
  // The container controls this file, and its status must be published whatever it has done to it
  // or to its log.
  const text = path ? await deps.files.readTail(path, MAX_FILE_BYTES).catch(() => "") : "";
  const policy = allContainers(pod).find(
    (c) => c.name === container.name,
  )?.terminationMessagePolicy;
  if (text !== "" || policy !== "FallbackToLogsOnError" || container.exitCode === 0) return text;
  return logTail(deps, container.logPath).catch(() => "");
}

/** Returns the last lines as `kubectl logs` prints them, regardless of the log format. */
async function logTail({ clock, files }: Deps, path: string): Promise<string> {
  let tail: Buffer = Buffer.alloc(0);
  const write = async (data: Buffer) => {
    tail = Buffer.concat([tail, data]).subarray(-MAX_LOG_BYTES);
  };
  const deps = { clock, running: async () => false, write };
  await files.streamLog(
    path,
    { follow: false, timestamps: false, tailLines: MAX_LOG_LINES },
    deps,
    new AbortController().signal,
  );
  return tail.toString("utf8");
}
