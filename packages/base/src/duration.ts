/**
 * Go's time.Duration as text, such as "1h2m3.5s". Kubernetes uses this form in flags, configuration
 * files and API objects.
 */

const NANOS_PER_UNIT = new Map([
  ["ns", 1n],
  ["us", 1_000n],
  ["µs", 1_000n], // U+00B5, the micro sign
  ["μs", 1_000n], // U+03BC, the Greek letter
  ["ms", 1_000_000n],
  ["s", 1_000_000_000n],
  ["m", 60_000_000_000n],
  ["h", 3_600_000_000_000n],
]);
const TERM = /(\d*)(?:\.(\d*))?([a-zµμ]+)/y;
/**
 * Bounds the cost of the arithmetic. Go can neither represent a longer integer nor use more
 * decimals.
 */
const MAX_DIGITS = 30;

/**
 * Parses a duration like Go's time.ParseDuration, but without its limit of 64 bits. Returns
 * nanoseconds, or undefined if it is invalid.
 */
export function parseDurationNanos(text: string): bigint | undefined {
  let at = text.startsWith("+") || text.startsWith("-") ? 1 : 0;
  if (text.slice(at) === "0") return 0n;
  let nanos = 0n;
  do {
    TERM.lastIndex = at;
    const [term = "", integer = "", fraction = "", unitName = ""] = TERM.exec(text) ?? [];
    const unit = NANOS_PER_UNIT.get(unitName);
    const significant = integer.replace(/^0+/, "");
    if (
      unit === undefined ||
      (integer === "" && fraction === "") ||
      significant.length > MAX_DIGITS
    ) {
      return undefined;
    }
    const decimals = fraction.slice(0, MAX_DIGITS);
    nanos += (BigInt(significant + decimals) * unit) / 10n ** BigInt(decimals.length);
    at += term.length;
  } while (at < text.length);
  return text.startsWith("-") ? -nanos : nanos;
}

/** Works like parseDurationNanos, but returns milliseconds. */
export function parseDuration(text: string): number | undefined {
  const nanos = parseDurationNanos(text);
  return nanos === undefined
    ? undefined
    : Number(nanos / 1_000_000n) + Number(nanos % 1_000_000n) / 1e6;
}

/** Formats nanoseconds like Go's Duration.String: "1h0m0s", "1m20s", "1.5s", "500ms". */
export function formatDurationNanos(nanos: number): string {
  if (nanos === 0) return "0s";
  if (nanos < 0) return `-${formatDurationNanos(-nanos)}`;
  if (nanos < 1e3) return `${nanos}ns`;
  if (nanos < 1e6) return `${nanos / 1e3}µs`;
  if (nanos < 1e9) return `${nanos / 1e6}ms`;
  const hours = Math.floor(nanos / 3.6e12);
  const minutes = Math.floor((nanos % 3.6e12) / 6e10);
  const seconds = ((nanos % 6e10) / 1e9).toFixed(9).replace(/\.?0+$/, "");
  return `${hours > 0 ? `${hours}h` : ""}${hours > 0 || minutes > 0 ? `${minutes}m` : ""}${seconds}s`;
}

/** Works like formatDurationNanos, but takes milliseconds. */
export const formatDuration = (durationMs: number): string =>
  formatDurationNanos(Math.round(durationMs * 1e6));
