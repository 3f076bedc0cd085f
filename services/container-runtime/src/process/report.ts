import type { Readable } from "node:stream";
import { type Clock, raceTimeout } from "@flotilla/base";
import { criErrors } from "@flotilla/cri";
import { type ProcessId, parseStat } from "@flotilla/process/proc.ts";

const START_LIMIT_MS = 30_000;
const FAILURE_LIMIT_MS = 1000;
const REPORT_BYTES_MAX = 16 * 1024;
const FAILURE_BYTES = 8;

/** A system call of the program `start` that has failed. */
export interface Failure {
  step: number;
  errno: number;
}

export interface Report {
  /** The process that will become the container's command. Rejects with a CriError if the set-up fails. */
  main: Promise<ProcessId>;
  /** Returns why the process has ended before it became the command, or undefined if the command itself has ended. */
  failure(): Promise<Failure | undefined>;
  close(): void;
}

/** Reads what a container's set-up writes to descriptor 3: the line "main <stat line>", or an error message. */
export function readReport(clock: Clock, stream: Readable, child: NodeJS.EventEmitter): Report {
  let seen = Buffer.alloc(0);
  let rest = -1; // where the bytes after the line begin
  const ended = new Promise<void>((resolve) => stream.once("close", resolve));
  const main = new Promise<ProcessId>((resolve, reject) => {
    const fail = (why: string) => {
      timer.cancel();
      reject(criErrors.failed("failed to create task for container", why));
    };
    const timer = clock.setTimeout(() => fail("the set-up did not finish in time"), START_LIMIT_MS);
    stream.on("data", (chunk: Buffer) => {
      seen = Buffer.concat([seen, chunk]).subarray(-REPORT_BYTES_MAX);
      const match = rest < 0 ? /(?:^|\n)main (.*)\n/.exec(seen.toString("latin1")) : null;
      const stat = match && parseStat(match[1]!);
      if (!stat) return;
      rest = match.index + match[0].length;
      timer.cancel();
      resolve({ pid: stat.pid, start_ticks: stat.start_ticks });
    });
    stream.on("error", (error) => fail(error.message));
    stream.on("end", () => rest < 0 && fail(seen.toString().trim() || "the container's process ended at once"));
    child.on("error", (error: Error) => fail(error.message));
  });
  return {
    main,
    async failure() {
      await raceTimeout(clock, FAILURE_LIMIT_MS, ended);
      const bytes = seen.subarray(rest);
      return bytes.length === FAILURE_BYTES ? { step: bytes.readInt32LE(0), errno: bytes.readInt32LE(4) } : undefined;
    },
    close: () => void stream.destroy(),
  };
}
