import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { type Clock, type NonEmpty, shellQuote } from "@flotilla/base";
import { readStat } from "@flotilla/process/proc.ts";
import { run } from "./exec.ts";
import { tool } from "./tools.ts";

const MAX_RESIZE_ATTEMPTS = 50;
const RESIZE_WAIT_MS = 20;

/**
 * Returns a command line that runs a command in a new pty, with stdin and stdout connected to the
 * pty master. Node can't allocate a pty, but script(1) can. Run it with SHELL=/bin/sh.
 */
export const inTerminal = (argv: readonly string[]): NonEmpty<string> => [
  tool("script"),
  "-qefc",
  `exec ${argv.map(shellQuote).join(" ")}`,
  "/dev/null",
];

/** Sets the window size of the terminal that script(1) has created. */
export async function resizeTerminal(
  clock: Clock,
  scriptPid: number,
  columns: number,
  rows: number,
): Promise<void> {
  for (let tries = 0; tries < MAX_RESIZE_ATTEMPTS; tries++) {
    const terminal = findTerminal(scriptPid);
    if (terminal) {
      // The command may have just exited, and a wrong size only affects the layout.
      await run([
        tool("stty"),
        "-F",
        terminal,
        "rows",
        String(rows),
        "cols",
        String(columns),
      ]).catch(() => {});
      return;
    }
    await new Promise<void>((resolve) => clock.setTimeout(resolve, RESIZE_WAIT_MS));
  }
}

/**
 * Returns the path of the pty that script(1) has allocated, using the index of its master. The
 * processes on the pty aren't consulted: they belong to a container, which could point at any
 * terminal on the node (CVE-2025-52565).
 * @param pid the PID of script(1), or of its child
 */
function findTerminal(pid: number): string | undefined {
  for (const holder of [pid, readStat(pid)?.ppid]) {
    try {
      for (const fd of readdirSync(`/proc/${holder}/fd`)) {
        if (!readlinkSync(`/proc/${holder}/fd/${fd}`).endsWith("ptmx")) continue;
        const index = /^tty-index:\s*(\d+)$/m.exec(
          readFileSync(`/proc/${holder}/fdinfo/${fd}`, "utf8"),
        );
        if (index) return `/proc/${holder}/root/dev/pts/${index[1]}`;
      }
    } catch {
      // the process has exited, or is closing a file descriptor
    }
  }
  return undefined;
}
