import type { Readable } from "node:stream";
import type { Clock } from "@flotilla/base";
import { criErrors } from "@flotilla/cri";
import { type ProcessId, parseStat } from "@flotilla/process/proc.ts";

const REPORT_TIMEOUT_MS = 30_000;
const MAX_REPORT_CHARACTERS = 16 * 1024;

/**
 * Reads what the child of a container's monitor writes to fd 3: the line "main <stat line>", or an
 * error message. Resolves to that process, and closes the stream.
 * @throws CriError if the setup fails or times out
 */
export function readReport(
  clock: Clock,
  stream: Readable,
  monitor: NodeJS.EventEmitter,
): Promise<ProcessId> {
  let seen = "";
  return new Promise<ProcessId>((resolve, reject) => {
    const fail = (why: string) => {
      timer.cancel();
      reject(criErrors.failed("failed to create task for container", why));
    };
    const timer = clock.setTimeout(
      () => fail("timed out waiting for container setup"),
      REPORT_TIMEOUT_MS,
    );
    stream.on("data", (chunk: Buffer) => {
      seen = (seen + chunk.toString()).slice(-MAX_REPORT_CHARACTERS);
      const stat = parseStat(/(?:^|\n)main (.*)\n/.exec(seen)?.[1] ?? "");
      if (!stat) return;
      timer.cancel();
      resolve({ pid: stat.pid, startTicks: stat.startTicks });
    });
    stream.on("error", (error) => fail(error.message));
    stream.on("end", () => fail(seen.trim() || "the container's process exited immediately"));
    monitor.on("error", (error: Error) => fail(error.message));
  }).finally(() => stream.destroy());
}
