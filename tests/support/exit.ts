// `after` hooks don't run if a test process is interrupted, or exits because of a timeout.
import { constants } from "node:os";

const IS_TEST_PROCESS = process.env["FLOTILLA_TEST_LOGS"] !== undefined;

const cleanUps: (() => void)[] = [];

/**
 * Calls a synchronous function when this process exits, also after Ctrl-C. A program that handles
 * the signal itself decides when it exits, unless it is a test.
 */
export function cleanUpAtExit(cleanUp: () => void): void {
  if (cleanUps.length === 0) {
    process.once("exit", () => {
      for (const each of cleanUps) each();
    });
    for (const signal of ["SIGINT", "SIGTERM"] as const) {
      process.prependListener(signal, () => {
        if (IS_TEST_PROCESS || process.listenerCount(signal) === 1) {
          process.exit(128 + constants.signals[signal]);
        }
      });
    }
  }
  cleanUps.push(cleanUp);
}
