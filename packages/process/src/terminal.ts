// How a program on the user's terminal reports failures: in sentences, never as a stack trace or a
// line of JSON. The details of a bug go to a file.
import { appendFileSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import {
  BUG_MESSAGE,
  errorMessage,
  FLOTILLA_VERSION,
  findBug,
  hasErrorCode,
  type Logger,
} from "@flotilla/base";

/** The most bugs that one process saves, so that a recurring bug doesn't fill the disk. */
const MAX_SAVED_BUGS = 20;

let detailsFile: string | undefined;
let savedBugs = 0;

/**
 * Returns what to tell the user about an error. That is its message, unless it shows a bug. The
 * stack trace of a bug is saved in a temporary file, which the result names.
 */
export function describeError(error: unknown): string {
  if (!findBug(error)) return errorMessage(error);

  try {
    detailsFile ??= join(mkdtempSync(join(tmpdir(), "flotilla-bug-")), "details.txt");
    if (savedBugs++ < MAX_SAVED_BUGS) {
      const versions = `Flotilla ${FLOTILLA_VERSION}, Node.js ${process.version}`;
      appendFileSync(detailsFile, `${versions}\n${inspect(error)}\n\n`);
    }
    return `${BUG_MESSAGE}. Please report it with the details in ${detailsFile}`;
  } catch (cause) {
    return `${BUG_MESSAGE}, and its details could not be saved: ${errorMessage(cause)}`;
  }
}

/** Prints an error that nothing has handled, and exits. */
export function exitWithError(error: unknown, exitCode: number): never {
  // A closed pipe, as in `flotilla logs … | head`, needs no message.
  if (!hasErrorCode(error, "EPIPE")) process.stderr.write(`flotilla: ${describeError(error)}\n`);
  process.exit(exitCode);
}

/**
 * Makes the program print the error and exit on an uncaught exception or an unhandled rejection.
 */
export function exitOnUncaughtError(exitCode = 1): void {
  process.on("uncaughtException", (error) => exitWithError(error, exitCode));
  process.on("unhandledRejection", (error) => exitWithError(error, exitCode));
}

/** Creates a logger that prints warnings and errors as plain lines, and discards the rest. */
export function createTerminalLogger(
  print = (text: string): void => void process.stderr.write(text),
): Logger {
  const printAs = (label: string) => (message: string, keys?: Record<string, unknown>) => {
    const reason = keys?.["error"] === undefined ? "" : `: ${describeError(keys["error"])}`;
    print(`${label}: ${message}${reason}\n`);
  };
  const logger: Logger = {
    debug() {},
    info() {},
    warn: printAs("Warning"),
    error: printAs("Error"),
    with: () => logger,
  };
  return logger;
}
