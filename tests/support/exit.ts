// `after` hooks don't run if a test process is interrupted, or exits because of a timeout.
import { constants } from "node:os";

/** Benchmarks and soaks also use this directory, but handle signals themselves. */
const IS_TEST_PROCESS = process.env["FLOTILLA_TEST_LOGS"] !== undefined;

const cleanUps: (() => void)[] = [];

/** Calls a synchronous function when a process of `npm test` exits, also after Ctrl-C. */
export function cleanUpAtExit(cleanUp: () => void): void {
  if (!IS_TEST_PROCESS) return;

  if (cleanUps.length === 0) {
    process.once("exit", () => {
      for (const each of cleanUps) each();
    });
    for (const signal of ["SIGINT", "SIGTERM"] as const)
      process.on(signal, () => process.exit(128 + constants.signals[signal]));
  }
  cleanUps.push(cleanUp);
}
