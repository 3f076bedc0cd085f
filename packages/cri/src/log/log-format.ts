export type LogStreamName = "stdout" | "stderr";

export interface LogLine {
  /** RFC 3339 with nanoseconds, as in the file. */
  time: string;
  stream: string;
  /** The text with its newline. The newline is missing if the line continues. */
  text: Buffer;
}

const SPACE = 0x20;
const BRACE = 0x7b;
const NEWLINE = Buffer.from("\n");

/**
 * Parses one line of a log file, in CRI's format or in Docker's json-file format. Returns undefined
 * if it is malformed.
 */
export function parseLogLine(line: Buffer): LogLine | undefined {
  return line[0] === BRACE ? parseDocker(line) : parseCri(line);
}

/**
 * Returns whether a log record completes a container's line. Long lines are split into several
 * partial records.
 */
export function endsLine(line: Buffer): boolean {
  return parseLogLine(line)?.text.at(-1) === NEWLINE[0];
}

/** Parses a line such as "2025-01-01T00:00:00.000000000Z stdout F text". */
function parseCri(line: Buffer): LogLine | undefined {
  const first = line.indexOf(SPACE);
  const second = line.indexOf(SPACE, first + 1);
  const third = line.indexOf(SPACE, second + 1);
  if (first < 0 || second < 0) return undefined;
  const tag = line.toString("latin1", second + 1, third < 0 ? line.length : third);
  const text = third < 0 ? Buffer.alloc(0) : line.subarray(third + 1);
  const partial = tag.split(":")[0] === "P";
  const time = line.toString("latin1", 0, first);
  const stream = line.toString("latin1", first + 1, second);
  return { time, stream, text: partial ? text : Buffer.concat([text, NEWLINE]) };
}

function parseDocker(line: Buffer): LogLine | undefined {
  try {
    const { log, stream, time } = JSON.parse(line.toString("utf8")) as {
      log: string;
      stream: string;
      time: string;
    };
    return { time, stream, text: Buffer.from(log) };
  } catch {
    return undefined; // the line isn't in Docker's format
  }
}
