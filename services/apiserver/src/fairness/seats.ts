// How the server's seats are divided among the priority levels. Each level owns a share, and lends a
// part of it to the others, according to the demand of the last ten seconds (KEP-1040, "Dispatching").

/** The time between two divisions. */
export const ADJUSTMENT_PERIOD_MS = 10_000;
/** How much of the smoothed demand remains after a period. It is halved in five minutes. */
const SMOOTHING = 0.977;
const SEARCH_STEPS = 50;

/** The seats that the running and the waiting requests of a level have needed during a period. */
export interface DemandStats {
  highWatermark: number;
  average: number;
  deviation: number;
  /** The average plus the deviation, or what remains of an earlier, higher value. */
  smoothed: number;
}

/** Integrates a level's demand for seats over time. */
export class Demand {
  /** The statistics of the last complete period. */
  stats: DemandStats = { highWatermark: 0, average: 0, deviation: 0, smoothed: 0 };
  private seats = 0;
  private changedMs: number;
  private period = { max: 0, ms: 0, sum: 0, sumOfSquares: 0 };

  constructor(nowMs: number) {
    this.changedMs = nowMs;
  }

  /** Records that `seats` more are needed from now on, or fewer if it is negative. */
  add(seats: number, nowMs: number): void {
    const { period } = this;
    const ms = nowMs - this.changedMs;
    period.ms += ms;
    period.sum += ms * this.seats;
    period.sumOfSquares += ms * this.seats ** 2;

    this.changedMs = nowMs;
    this.seats += seats;
    period.max = Math.max(period.max, this.seats);
  }

  /** Updates `stats`, and begins the next period. */
  endPeriod(nowMs: number): void {
    this.add(0, nowMs);
    const { max, ms, sum, sumOfSquares } = this.period;
    this.period = { max: this.seats, ms: 0, sum: 0, sumOfSquares: 0 };
    if (ms === 0) return;

    const average = sum / ms;
    const deviation = Math.sqrt(Math.max(0, sumOfSquares / ms - average ** 2));
    const envelope = average + deviation;
    const decayed = SMOOTHING * this.stats.smoothed + (1 - SMOOTHING) * envelope;
    this.stats = { highWatermark: max, average, deviation, smoothed: Math.max(envelope, decayed) };
  }
}

/** What a level's configuration says about its seats. */
export interface SeatBounds {
  isExempt: boolean;
  /** The level's share of the server's seats. */
  nominal: number;
  /** What it keeps when it lends as much as it may. */
  lower: number;
  /** What it has when it borrows as much as it may. */
  upper: number;
}

export type Claim = SeatBounds & Pick<DemandStats, "highWatermark" | "smoothed">;

/**
 * Returns the number of seats of each level for the next period. A level gets back as much of its
 * own share as it has needed. The rest is divided in proportion to the smoothed demands.
 */
export function divideSeats(claims: readonly Claim[]): number[] {
  const sum = (of: readonly Claim[], seats: (claim: Claim) => number) =>
    of.reduce((total, claim) => total + seats(claim), 0);
  const getFloor = ({ isExempt, lower, nominal, highWatermark }: Claim) =>
    Math.max(lower, isExempt ? highWatermark : Math.min(nominal, highWatermark));
  const assign = (seats: (claim: Claim) => number) =>
    claims.map((claim) => Math.round(claim.isExempt ? getFloor(claim) : seats(claim)));

  const limited = claims.filter(({ isExempt }) => !isExempt);
  const total = sum(claims, ({ nominal }) => nominal);
  const lowers = sum(limited, ({ lower }) => lower);
  const floors = sum(limited, getFloor);
  const remaining = total - (sum(claims, getFloor) - floors);

  // Exempt requests have taken so many seats that the levels don't get their own shares back.
  if (remaining <= lowers) return assign(({ lower }) => lower);
  if (remaining <= floors) {
    const fraction = (remaining - lowers) / (floors - lowers);
    return assign((claim) => claim.lower + fraction * (getFloor(claim) - claim.lower));
  }

  const scale = (factor: number) => (claim: Claim) => {
    const floor = getFloor(claim);
    return Math.min(claim.upper, Math.max(floor, factor * Math.max(floor, claim.smoothed)));
  };
  // The sum grows with the factor, so a binary search finds the one that uses all seats.
  let [low, high] = [0, total];
  for (let step = 0; step < SEARCH_STEPS; step++) {
    const middle = (low + high) / 2;
    if (sum(limited, scale(middle)) < total) {
      low = middle;
    } else {
      high = middle;
    }
  }
  return assign(scale(high));
}
