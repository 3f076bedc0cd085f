/** Parses and formats timestamps (RFC 3339) and durations ("1h30m", "1.5s"). */
import { parseDurationNanos } from "@flotilla/base";
import { EvaluationError } from "./errors.ts";
import { Duration, Timestamp } from "./values.ts";

const RFC3339 =
  /^(\d{4})-(\d\d)-(\d\d)[Tt](\d\d):(\d\d):(\d\d)(?:\.(\d{1,9}))?([Zz]|[+-]\d\d:\d\d)$/;

export function parseTimestamp(text: string): Timestamp {
  const match = RFC3339.exec(text);
  const timeMs = match?.[8]
    ? Date.parse(`${text.slice(0, 19).toUpperCase()}${match[8].toUpperCase()}`)
    : Number.NaN;
  if (!match || Number.isNaN(timeMs)) {
    throw new EvaluationError(`invalid timestamp: ${JSON.stringify(text)}`);
  }
  return new Timestamp(BigInt(timeMs) * 1_000_000n + BigInt((match[7] ?? "").padEnd(9, "0")));
}

export function formatTimestamp({ nanos }: Timestamp): string {
  const fraction = nanos % 1_000_000_000n;
  const part = fraction < 0n ? fraction + 1_000_000_000n : fraction;
  const seconds = (nanos - part) / 1_000_000_000n;
  const decimals = part === 0n ? "" : `.${String(part).padStart(9, "0").replace(/0+$/, "")}`;
  return `${new Date(Number(seconds) * 1000).toISOString().slice(0, 19)}${decimals}Z`;
}

/**
 * Parses a duration like Go's time.ParseDuration.
 * @throws EvaluationError
 */
export function parseDuration(text: string): Duration {
  const nanos = parseDurationNanos(text);
  if (nanos === undefined) throw new EvaluationError(`invalid duration: ${JSON.stringify(text)}`);
  return new Duration(nanos);
}

/** Formats a duration in seconds with decimals: "5400s", "0.5s". */
export function formatDuration({ nanos }: Duration): string {
  const magnitude = nanos < 0n ? -nanos : nanos;
  const fraction = magnitude % 1_000_000_000n;
  const decimals =
    fraction === 0n ? "" : `.${String(fraction).padStart(9, "0").replace(/0+$/, "")}`;
  return `${nanos < 0n ? "-" : ""}${magnitude / 1_000_000_000n}${decimals}s`;
}
