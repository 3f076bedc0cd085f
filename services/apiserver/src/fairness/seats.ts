import type { PriorityLevel } from "./priority-level.ts";

/**
 * Returns whether `level` may take `seats` more. Each level owns a share of the server's seats, and
 * other levels may borrow its lendable seats while they are free. A level gets the seats in two
 * cases:
 * - They are within its non-lendable seats.
 * - They are within its share plus its borrowing limit, and the non-lendable seats of other levels
 *   stay free.
 * KEP-1040 computes limits every ten seconds from a forecast. Deciding per request makes the
 * forecast unnecessary.
 */
export function mayRun(
  level: PriorityLevel,
  seats: number,
  levels: Iterable<PriorityLevel>,
  total: number,
): boolean {
  const { nominal, lendable, borrowable } = level.limits;
  const demand = level.seatsRunning + seats;
  // A request that needs more seats than the level's whole share runs when no other request of the
  // level does.
  if (demand <= nominal - lendable || (level.seatsRunning === 0 && seats > nominal)) return true;
  if (demand > nominal + borrowable) return false;
  let taken = seats;
  for (const other of levels) {
    const reserved = other === level ? 0 : other.limits.nominal - other.limits.lendable;
    taken += Math.max(other.seatsRunning, reserved);
  }
  return taken <= total;
}

/** Returns the levels with waiting requests, sorted by seat utilization, lowest first. */
export function byUtilization(levels: Iterable<PriorityLevel>): PriorityLevel[] {
  const used = (level: PriorityLevel) => level.seatsRunning / Math.max(1, level.limits.nominal);
  return [...levels]
    .filter(({ waitingCount }) => waitingCount > 0)
    .sort((a, b) => used(a) - used(b));
}
