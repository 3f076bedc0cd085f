import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { connect } from "node:net";
import { Backoff, sleep } from "@flotilla/base";
import type { BasePorts, Component } from "@flotilla/process";

export interface WatchdogConfig {
  /** Name of the abstract unix socket (unix(7)) on which flotillad listens as long as it lives. */
  name: string;
  command: readonly string[];
  logFile: string;
}

const RETRY = { initial_ms: 100, max_ms: 5000 };

/**
 * Starts flotillad again whenever it has died. flotillad does the same for its watchdog, so the cluster is without both only
 * if they are killed at the same moment. The next command of the CLI starts them again then.
 *
 * The watchdog learns of the death because it is connected to flotillad's abstract unix socket: the kernel closes the
 * connection when the process ends. Such a socket has no file, so this works on a full disk too.
 */
export function createWatchdog(ports: BasePorts, config: WatchdogConfig): Component {
  const stopped = new AbortController();
  void watch(ports, config, stopped.signal);
  return { stop: async () => stopped.abort() };
}

async function watch({ clock, random, log }: BasePorts, config: WatchdogConfig, signal: AbortSignal): Promise<void> {
  const backoff = new Backoff(RETRY, random);
  let child: ChildProcess | undefined;
  while (!signal.aborted) {
    if (await outlived(config.name, signal)) backoff.reset("");
    else if (!signal.aborted && (child === undefined || hasEnded(child))) {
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

/** Waits until the process that holds the name has ended. Resolves to false if no process held it. */
function outlived(name: string, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ path: `\0${name}` });
    const abort = () => socket.destroy();
    signal.addEventListener("abort", abort);
    // Other errors, such as too many open files, don't mean that flotillad has died.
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

const hasEnded = (child: ChildProcess): boolean => child.pid === undefined || child.exitCode !== null || child.signalCode !== null;

function start({ command, logFile }: WatchdogConfig): ChildProcess {
  const log = openSync(logFile, "a");
  try {
    const child = spawn(command[0]!, command.slice(1), { detached: true, cwd: "/", stdio: ["ignore", log, log] });
    child.unref();
    return child;
  } finally {
    closeSync(log);
  }
}
