// The functions of commands neither handle signals nor exit, so that tests can call them. This file
// does both for the commands that have to clean up.

import type { EventEmitter } from "node:events";
import type { Context } from "@flotilla/cluster-client/context.ts";
import { exitWithError } from "@flotilla/process/terminal.ts";

export interface ExitPolicy {
  /** The exit code after a crash, or after the shutdown timeout. */
  failureCode: number;
  /** How long the command may take after an interruption. By default, there is no limit. */
  shutdownTimeoutMs?: number;
}

/** The exit code of an aborted experiment or check. The codes 1 and 2 are taken by verdicts. */
const ABORTED = 3;

export const EXIT_POLICIES = {
  exercise: { failureCode: 1, shutdownTimeoutMs: 10_000 },
  // A lab's cleanup may have to restart the control plane.
  labTest: { failureCode: 1 },
  experiment: { failureCode: ABORTED, shutdownTimeoutMs: 10_000 },
  temporaryCluster: { failureCode: ABORTED },
} satisfies Record<string, ExitPolicy>;

/**
 * Runs a command, and exits with the code that it resolves to. Signals and a closed output abort
 * the signal of the command's context instead of terminating the process.
 * @throws the command's error
 */
export async function runAndExit(
  context: Context,
  { failureCode, shutdownTimeoutMs }: ExitPolicy,
  command: (context: Context) => Promise<number>,
): Promise<never> {
  using cleanup = new DisposableStack();
  const listen = (emitter: EventEmitter, event: string, listener: (value: unknown) => void) => {
    emitter.prependListener(event, listener);
    cleanup.defer(() => emitter.off(event, listener));
  };

  const interrupted = new AbortController();
  const interrupt = () => {
    if (interrupted.signal.aborted) return;
    interrupted.abort();
    if (shutdownTimeoutMs === undefined) return;
    const timer = context.clock.setTimeout(() => process.exit(failureCode), shutdownTimeoutMs);
    cleanup.defer(() => timer.cancel());
  };
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) listen(process, signal, interrupt);
  for (const stream of [process.stdout, process.stderr]) listen(stream, "error", interrupt);
  for (const event of ["uncaughtException", "unhandledRejection"]) {
    listen(process, event, (error) => exitWithError(error, failureCode));
  }

  return await flushAndExit(await command({ ...context, signal: interrupted.signal }));
}

/** Exits once all output is written, without waiting for requests that a command has abandoned. */
export async function flushAndExit(code: number): Promise<never> {
  for (const stream of [process.stdout, process.stderr]) {
    await new Promise((resolve) => stream.write("", resolve));
  }
  process.exit(code);
}
