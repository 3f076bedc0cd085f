import { captures } from "@flotilla/base";
import { logTime } from "../time.ts";

/**
 * The longest content of a log line. A longer line is written in parts with the tag P, and the last
 * part has the tag F (as containerd's max_container_log_line_size does).
 */
export const MAX_LINE_BYTES = 16 * 1024;
const NEWLINE = 10;

export interface SplitResult {
  /** Complete CRI log lines. */
  text: Buffer;
  /** Number of bytes of the input that `text` covers. */
  consumed: number;
}

/**
 * Turns raw output into CRI log lines: `<time> <stream> <P|F> <content>\n` (Kubernetes' design
 * document on CRI logging). An unfinished last line is left for the next call, unless it is longer
 * than one part, or `final` is set. It gets the tag P then, since it has no newline.
 */
export function toCriLines(
  raw: Buffer,
  stream: "stdout" | "stderr",
  nowMs: number,
  final: boolean,
): SplitResult {
  const prefix = `${logTime(nowMs)} ${stream}`;
  const full = Buffer.from(`${prefix} F `);
  const partial = Buffer.from(`${prefix} P `);
  const newline = Buffer.from("\n");

  // Output is mostly short lines. A single replacement for all of them takes a tenth of the time of
  // copying them one by one.
  let at = endOfShortLines(raw);
  const short = raw.toString("latin1", 0, Math.max(0, at - 1)).replaceAll("\n", `\n${prefix} F `);
  const parts: Buffer[] = at === 0 ? [] : [full, Buffer.from(short, "latin1"), newline];

  while (at < raw.length) {
    const end = raw.indexOf(NEWLINE, at);
    const length = (end < 0 ? raw.length : end) - at;
    if (length > MAX_LINE_BYTES) {
      parts.push(partial, raw.subarray(at, at + MAX_LINE_BYTES), newline);
      at += MAX_LINE_BYTES;
    } else if (end >= 0) {
      parts.push(full, raw.subarray(at, end), newline);
      at = end + 1;
    } else if (final) {
      parts.push(partial, raw.subarray(at), newline);
      at = raw.length;
    } else {
      break;
    }
  }

  return { text: Buffer.concat(parts), consumed: at };
}

/** Returns the end offset of the leading run of complete lines that needn't be split. */
function endOfShortLines(raw: Buffer): number {
  let at = 0;
  // Scans byte by byte, because calling indexOf for each short line is ten times slower.
  for (let i = 0; i < raw.length && i - at <= MAX_LINE_BYTES; i++) {
    if (raw[i] === NEWLINE) at = i + 1;
  }
  return at;
}

export interface CriLine {
  time: string;
  stream: "stdout" | "stderr";
  partial: boolean;
  content: string;
}

/**
 * Parses a line of a CRI log. Returns undefined if it isn't one, or if it isn't written completely
 * yet.
 */
export function parseCriLine(line: string): CriLine | undefined {
  const match = captures(/^(\S+) (stdout|stderr) (\S+) ?([\s\S]*)$/, line, 4);
  if (!match) return undefined;
  const [time, stream, tags, content] = match;
  return {
    time,
    stream: stream as "stdout" | "stderr",
    partial: tags.split(":").includes("P"),
    content,
  };
}
