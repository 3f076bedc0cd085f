// The terminal of a container or an exec'd command. crun opens it in the container's own /dev/pts
// and sends us its master.
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import { TOOL_ENV } from "@flotilla/cri";
import { setWindowSize } from "@flotilla/linux/console.ts";
import { isAlive, type ProcessId } from "@flotilla/process/proc.ts";
import type { ProcessContext } from "./context.ts";

/**
 * The shell script that relays a terminal's input and output. The master is descriptor 0. The
 * second cat exits when no process has the terminal open any more, and all output has been copied.
 */
const RELAY = "exec 4<&0; cat <&3 >&4 & cat; kill $!";

/**
 * Starts the relay, which copies between a terminal and two pipes. It is a process of its own,
 * because the terminal would be hung up if its master were closed by a restart of the runtime.
 * @param master is closed
 */
export function startRelay(
  master: number,
  input: number | "ignore",
  output: number | "ignore",
): ChildProcess {
  try {
    const relay = spawn("/bin/sh", ["-c", input === "ignore" ? "cat" : RELAY], {
      detached: true,
      env: TOOL_ENV,
      cwd: "/",
      stdio: [master, output, "ignore", input],
    });
    relay.on("error", () => {}); // it has no PID then
    relay.unref();
    return relay;
  } finally {
    closeSync(master);
  }
}

export function resizeRelay(
  { log }: ProcessContext,
  relay: ProcessId | undefined,
  columns: number,
  rows: number,
): void {
  try {
    if (relay && isAlive(relay)) setWindowSize(relay.pid, 0, columns, rows);
  } catch (error) {
    log.warn("could not resize a terminal", { error });
  }
}

export function killRelay(relay: ProcessId | undefined): void {
  if (relay && isAlive(relay)) {
    unlessErrorCode(["ESRCH"], () => process.kill(-relay.pid, "SIGKILL"));
  }
}
