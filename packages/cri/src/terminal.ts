import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { type Clock, shellQuote } from "@flotilla/base";
import { readStat } from "@flotilla/process/proc.ts";
import { run } from "./exec.ts";
import { tool } from "./tools.ts";

const RESIZE_TRIES = 50;
const RESIZE_WAIT_MS = 20;

/**
 * Returns a command line that runs a command in a terminal (pty) of its own. What is written to its standard input is typed there,
 * and its standard output is what the terminal shows. Node can't create terminals, but script(1) can.
 * Run it with SHELL=/bin/sh.
 */
export const inTerminal = (argv: readonly string[]): string[] => [
  tool("script"),
  "-qefc",
  `exec ${argv.map(shellQuote).join(" ")}`,
  "/dev/null",
];

/** Sets the window size of the terminal that script(1) has created. */
export async function resizeTerminal(clock: Clock, scriptPid: number, columns: number, rows: number): Promise<void> {
  for (let tries = 0; tries < RESIZE_TRIES; tries++) {
    const terminal = terminalOf(scriptPid);
    if (terminal) {
      // The command may have just exited, and a wrong size only affects the layout.
      await run([tool("stty"), "-F", terminal, "rows", String(rows), "cols", String(columns)]).catch(() => {});
      return;
    }
    await new Promise<void>((resolve) => clock.setTimeout(resolve, RESIZE_WAIT_MS));
  }
}

/**
 * Returns the terminal that script(1) has created. Its other end tells the number. The processes in the terminal aren't asked: they belong
 * to a container, which could name any terminal of the machine (CVE-2025-52565).
 * @param pid the process of script(1), or its child
 */
function terminalOf(pid: number): string | undefined {
  for (const holder of [pid, readStat(pid)?.ppid]) {
    try {
      for (const fd of readdirSync(`/proc/${holder}/fd`)) {
        if (!readlinkSync(`/proc/${holder}/fd/${fd}`).endsWith("ptmx")) continue;
        const index = /^tty-index:\s*(\d+)$/m.exec(readFileSync(`/proc/${holder}/fdinfo/${fd}`, "utf8"));
        if (index) return `/dev/pts/${index[1]}`;
      }
    } catch {
      // the process has ended, or closes a file just now
    }
  }
  return undefined;
}
