/** Converts milliseconds to a CRI timestamp: nanoseconds since the Unix epoch, as a decimal string. An unset time becomes "0". */
export function nanos(epoch_ms: number): string {
  if (!(epoch_ms > 0)) return "0";
  const integer_ms = Math.trunc(epoch_ms);
  return (BigInt(integer_ms) * 1_000_000n + BigInt(Math.trunc((epoch_ms - integer_ms) * 1e6))).toString();
}

/** Formats a time for the CRI log format: RFC 3339 in UTC with nanoseconds. */
export function logTime(epoch_ms: number): string {
  return `${new Date(epoch_ms).toISOString().slice(0, 23)}000000Z`;
}
