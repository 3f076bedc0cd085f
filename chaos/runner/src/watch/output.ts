import { stripVTControlCharacters } from "node:util";
import { afterLast } from "@flotilla/base";

/** Reports keep this many characters of what a check has printed. */
export const MAX_OUTPUT_LENGTH = 4096;
const MAX_LINE_LENGTH = 300;

/** Begins the error of a request whose session the server no longer knew. */
export const LOGGED_OUT = "logged out";
/** Begins the error for a WebSocket that has ended badly. */
export const WEBSOCKET_CUT = "a WebSocket ended";

/** Thrown when a check has failed, and has printed something that may explain why. */
export class CheckError extends Error {
  override name = "CheckError";
  readonly output: string;

  constructor(message: string, output: string) {
    super(message);
    this.output = boundedOutput(output);
  }
}

/**
 * Thrown when an operation of a workload hasn't succeeded. Its message has the reason even after a
 * timeout, because it is never canceled.
 */
export class OperationError extends CheckError {
  override name = "OperationError";
}

/**
 * Returns the tail of a check's output, without control characters, which could garble a terminal
 * and are invalid in XML.
 */
export function boundedOutput(text: string): string {
  const tail = stripVTControlCharacters(text.slice(-MAX_OUTPUT_LENGTH))
    .toWellFormed()
    .replace(/\r\n?|[\u2028\u2029]/g, "\n")
    .replace(/[^\P{Cc}\n\t]|[\ufffe\uffff]/gu, "")
    .trim();
  return text.length > MAX_OUTPUT_LENGTH ? `[truncated] ${tail}` : tail;
}

/**
 * Appends the last line of a check's output to a message: "exit code 1: lost 443 of 570 writes".
 */
export function withLastLine(message: string, output: string): string {
  const line = afterLast(boundedOutput(output), "\n");
  return line ? `${message}: ${line.slice(0, MAX_LINE_LENGTH).toWellFormed()}` : message;
}
