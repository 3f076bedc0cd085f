/** A number, or a string such as "25%" or the name of a port. */
export type IntOrString = number | string;

const PERCENT = /^[0-9]+%$/;

export function isPercent(value: IntOrString): value is string {
  return typeof value === "string" && PERCENT.test(value);
}

/**
 * Returns a number unchanged, and a percentage scaled to `total`, rounded up or down.
 * @throws Error for other strings, which validation has already rejected
 */
export function scaledValue(value: IntOrString, total: number, round: "up" | "down"): number {
  if (typeof value === "number") return value;
  if (!PERCENT.test(value)) {
    throw new Error("invalid value for IntOrString: invalid type: string is not a percentage");
  }
  const exact = (Number.parseInt(value, 10) * total) / 100;
  return round === "up" ? Math.ceil(exact) : Math.floor(exact);
}

/**
 * Returns maxSurge and maxUnavailable of a rolling update as numbers of pods. Surge is rounded up,
 * and unavailable is rounded down. They are never both zero, since the update could not go on then
 * (upstream: deployment util ResolveFenceposts).
 */
export function resolveFenceposts(
  maxSurge: IntOrString | undefined,
  maxUnavailable: IntOrString | undefined,
  desired: number,
): { surge: number; unavailable: number } {
  const surge = scaledValue(maxSurge ?? 0, desired, "up");
  const unavailable = scaledValue(maxUnavailable ?? 0, desired, "down");
  return surge === 0 && unavailable === 0 ? { surge: 0, unavailable: 1 } : { surge, unavailable };
}
