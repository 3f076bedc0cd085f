import type { Readable } from "node:stream";
import { type Clock, raceTimeout } from "@flotilla/base";
import { criErrors } from "@flotilla/cri";
import { type ProcessId, parseStat } from "@flotilla/process/proc.ts";

const START_TIMEOUT_MS = 30_000;
const FAILURE_TIMEOUT_MS = 1000;
const REPORT_BYTES_MAX = 16 * 1024;
const FAILURE_BYTES = 8;

/** A failed system call of the launcher. */
export interface Failure {
  step: number;
  errno: number;
}

export interface Report {
  /** The process that will exec the container's command. Rejects with a CriError if setup fails. */
  main: Promise<ProcessId>;
  /** Returns why the launcher exited before exec, or undefined if the command itself has exited. */
  failure(): Promise<Failure | undefined>;
  close(): void;
}

/** Reads what a container's setup writes to fd 3: the line "main <stat line>", or an error message. */
export function readReport(clock: Clock, stream: Readable, child: NodeJS.EventEmitter): Report {
  let seen = Buffer.alloc(0);
  let rest = -1; // where the bytes after the line begin
  const ended = new Promise<void>((resolve) => stream.once("close", resolve));
  const main = new Promise<ProcessId>((resolve, reject) => {
    const fail = (why: string) => {
      timer.cancel();
      reject(criErrors.failed("failed to create task for container", why));
    };
    const timer = clock.setTimeout(() => fail("timed out waiting for container setup"), START_TIMEOUT_MS);
    stream.on("data", (chunk: Buffer) => {
      seen = Buffer.concat([seen, chunk]).subarray(-REPORT_BYTES_MAX);
      const match = rest < 0 ? /(?:^|\n)main (.*)\n/.exec(seen.toString("latin1")) : null;
      const stat = match?.[1] === undefined ? undefined : parseStat(match[1]);
      if (!match || !stat) return;
      rest = match.index + match[0].length;
      timer.cancel();
      resolve({ pid: stat.pid, start_ticks: stat.start_ticks });
    });
    stream.on("error", (error) => fail(error.message));
    stream.on("end", () => rest < 0 && fail(seen.toString().trim() || "the container's process exited immediately"));
    child.on("error", (error: Error) => fail(error.message));
  });
  return {
    main,
    async failure() {
      await raceTimeout(clock, FAILURE_TIMEOUT_MS, ended);
      const bytes = seen.subarray(rest);
      return bytes.length === FAILURE_BYTES ? { step: bytes.readInt32LE(0), errno: bytes.readInt32LE(4) } : undefined;
    },
    close: () => void stream.destroy(),
  };
}
