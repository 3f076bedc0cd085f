import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { connect } from "node:net";
import { Backoff, sleep } from "@flotilla/base";
import type { BaseDeps, Component } from "@flotilla/process";

export interface WatchdogConfig {
  /** Name of the abstract Unix socket (unix(7)) on which flotillad listens while it runs. */
  name: string;
  command: readonly string[];
  logFile: string;
}

const RETRY = { initialMs: 100, maxMs: 5000 };

/**
 * Restarts flotillad whenever it exits. flotillad does the same for the watchdog, so both are only
 * gone if they are killed at the same time. The next CLI command then restarts them.
 *
 * The watchdog detects the exit through its connection to flotillad's abstract Unix socket, which
 * the kernel closes. Such a socket has no file, so this also works on a full disk.
 */
export function createWatchdog(deps: BaseDeps, config: WatchdogConfig): Component {
  const stopped = new AbortController();
  void watch(deps, config, stopped.signal);
  return { stop: async () => stopped.abort() };
}

async function watch(
  { clock, random, log }: BaseDeps,
  config: WatchdogConfig,
  signal: AbortSignal,
): Promise<void> {
  const backoff = new Backoff(RETRY, random);
  let child: ChildProcess | undefined;
  while (!signal.aborted) {
    if (await waitForExit(config.name, signal)) {
      backoff.reset("");
    } else if (!signal.aborted && (child === undefined || hasExited(child))) {
      try {
        child = start(config);
        child.on("error", (error) => log.error("could not start flotillad", { error }));
        if (child.pid !== undefined) log.info("started flotillad", { pid: child.pid });
      } catch (error) {
        log.error("could not start flotillad", { error });
      }
    }
    await sleep(clock, backoff.next(""), signal);
  }
}

/**
 * Waits until the process that holds the socket name exits. Resolves to false if no process held
 * it.
 */
function waitForExit(name: string, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ path: `\0${name}` });
    const abort = () => socket.destroy();
    signal.addEventListener("abort", abort);
    // Other errors, such as EMFILE, don't mean that flotillad has exited.
    let refused = false;
    socket.on("error", (error: NodeJS.ErrnoException) => {
      refused = error.code === "ECONNREFUSED";
    });
    socket.on("close", () => {
      signal.removeEventListener("abort", abort);
      resolve(!refused);
    });
    socket.resume();
  });
}

const hasExited = (child: ChildProcess): boolean =>
  child.pid === undefined || child.exitCode !== null || child.signalCode !== null;

function start({ command, logFile }: WatchdogConfig): ChildProcess {
  const log = openSync(logFile, "a");
  try {
    const child = spawn(command[0]!, command.slice(1), {
      detached: true,
      cwd: "/",
      stdio: ["ignore", log, log],
    });
    child.unref();
    return child;
  } finally {
    closeSync(log);
  }
}
