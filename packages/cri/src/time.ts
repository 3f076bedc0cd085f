/**
 * Converts milliseconds to a CRI timestamp: nanoseconds since the Unix epoch, as a decimal string.
 * An unset time becomes "0".
 */
export function nanos(epochMs: number): string {
  if (!(epochMs > 0)) return "0";
  const integerMs = Math.trunc(epochMs);
  return (
    BigInt(integerMs) * 1_000_000n +
    BigInt(Math.trunc((epochMs - integerMs) * 1e6))
  ).toString();
}

/** Formats a time for the CRI log format: RFC 3339 in UTC with nanoseconds. */
export function logTime(epochMs: number): string {
  return `${new Date(epochMs).toISOString().slice(0, 23)}000000Z`;
}
