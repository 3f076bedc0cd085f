import { writeSync } from "node:fs";
import { InvariantError, isProgrammingError, type Logger, toGoMessage } from "@flotilla/base";
import pino from "pino";

const STDERR = 2;

/**
 * Creates a logger that writes JSON lines to stderr.
 * @param verbosity like klog's -v: from 2 on it includes debug messages
 */
export function createLogger(
  component: string,
  verbosity = 0,
  write: WriteBytes = writeSync,
): Logger {
  const root = pino(
    {
      level: verbosity >= 2 ? "debug" : "info",
      base: { component },
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      serializers: { error: serializeError, why: serializeError },
    },
    new LogOutput(STDERR, write),
  );
  return wrap(root);
}

/**
 * Returns an error in Go's words, with a stack trace only if it is a bug. Pino appends the messages
 * of an error's causes. They are omitted if the error's own message already quotes its cause.
 */
function serializeError(error: unknown): unknown {
  if (typeof error === "string") return toGoMessage(error);
  if (!(error instanceof Error)) return error;

  const { type, message, stack } = pino.stdSerializers.err(error);
  const own = toGoMessage(error.message);
  // A quotation may name another system call: "stat FILE" for "open FILE".
  const quotesCause =
    error.cause instanceof Error &&
    own.includes(toGoMessage(error.cause.message).replace(/^open /, ""));
  const isBug = error instanceof InvariantError || isProgrammingError(error);
  return {
    type,
    message: quotesCause ? own : toGoMessage(message),
    ...(isBug && { stack }),
  };
}

type WriteBytes = (fd: number, data: Uint8Array) => number;

const BUSY_RETRY_MS = 10;
const MAX_BUSY_TRIES = 100;

/**
 * Writes log lines. A line that can't be written, because the disk is full or the pipe is closed,
 * is dropped and counted. A logging failure must never crash the process.
 */
class LogOutput {
  private lost = 0;
  /**
   * Whether the last line was only partially written, so the next one must start with a newline.
   */
  private torn = false;
  private readonly fd: number;
  private readonly writeBytes: WriteBytes;

  constructor(fd: number, writeBytes: WriteBytes) {
    this.fd = fd;
    this.writeBytes = writeBytes;
  }

  write(line: string): void {
    const report =
      this.lost > 0
        ? `${JSON.stringify({ level: "warn", lost: this.lost, msg: "log lines could not be written" })}\n`
        : "";
    if (this.put(`${this.torn ? "\n" : ""}${report}${line}`)) {
      this.lost = 0;
    } else {
      this.lost++;
    }
  }

  private put(text: string): boolean {
    const data = Buffer.from(text);
    let at = 0;
    for (let tries = 0; at < data.length;) {
      try {
        at += this.writeBytes(this.fd, data.subarray(at));
      } catch (error) {
        // The reader is slow. Wait for it, but for no more than a second.
        if ((error as NodeJS.ErrnoException).code === "EAGAIN" && tries++ < MAX_BUSY_TRIES) {
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BUSY_RETRY_MS);
          continue;
        }
        this.torn ||= at > 0;
        return false;
      }
    }
    this.torn = false;
    return true;
  }
}

function wrap(logger: pino.Logger): Logger {
  return {
    debug: (message, keys) => logger.debug(keys ?? {}, message),
    info: (message, keys) => logger.info(keys ?? {}, message),
    warn: (message, keys) => logger.warn(keys ?? {}, message),
    error: (message, keys) => logger.error(keys ?? {}, message),
    with: (keys) => wrap(logger.child(keys)),
  };
}
