import { assert, type Random, randomInt, seededRandom } from "@flotilla/base";
import { choose } from "@flotilla/chaos-experiment";
import { type CatalogFault, isInstant } from "./catalog.ts";
import type { FaultSchedule, ScheduledFault } from "./schedule.ts";

export interface DrawLimits {
  maxFaults: number;
  maxDurationSeconds: number;
}

const MAX_WAIT_SECONDS = 8;
const OVERLAP_PROBABILITY = 0.5;
/**
 * The share of short faults. Most faults should outlast a failover, but some should end in the
 * middle of one.
 */
const SHORT_PROBABILITY = 0.25;

/**
 * Yields an endless sequence of schedules, which depends only on the arguments.
 * @param finalFaults if there are any, each schedule ends with one of these
 */
export function* drawSchedules(
  catalog: readonly CatalogFault[],
  limits: DrawLimits,
  seed: number,
  finalFaults: readonly CatalogFault[] = [],
): Generator<FaultSchedule, never> {
  assert(catalog.length > 0, "there are faults to draw");
  const random = seededRandom(seed);
  const faults = drawFaults(catalog, random);
  const finals = finalFaults.length > 0 ? drawFaults(finalFaults, random) : faults;
  for (;;) {
    // Preparing and checking a run takes longer than a fault, so short schedules would waste time.
    const count = upperHalf(random, limits.maxFaults);
    const schedule: ScheduledFault[] = [];
    while (schedule.length < count) {
      const fault = (schedule.length < count - 1 ? faults : finals).next().value;
      schedule.push(drawTiming(fault, schedule.at(-1), limits, random));
    }
    yield schedule;
  }
}

/**
 * Draws without replacement, since a search has time for only a few dozen faults: each comes once
 * before any comes again. Those that aim at a leader come first, because failovers are where
 * systems lose data.
 */
function* drawFaults(
  catalog: readonly CatalogFault[],
  random: Random,
): Generator<CatalogFault, never> {
  const shuffled = () => choose(catalog, { mode: "all" }, random);
  yield* shuffled().sort((a, b) => Number(b.needsLeader) - Number(a.needsLeader));
  for (;;) yield* shuffled();
}

function drawTiming(
  fault: CatalogFault,
  previous: ScheduledFault | undefined,
  limits: DrawLimits,
  random: Random,
): ScheduledFault {
  const { maxDurationSeconds } = limits;
  const isShort = random.next() < SHORT_PROBABILITY;
  const durationSeconds = isInstant(fault)
    ? 0
    : isShort
      ? upTo(random, Math.ceil(maxDurationSeconds / 2))
      : upperHalf(random, maxDurationSeconds);
  if (!previous) return { fault, waitSeconds: 0, durationSeconds, overlaps: false };
  const overlaps = canOverlap(previous, fault) && random.next() < OVERLAP_PROBABILITY;
  return {
    fault,
    waitSeconds: upTo(random, overlaps ? previous.durationSeconds - 1 : MAX_WAIT_SECONDS),
    durationSeconds,
    overlaps,
  };
}

const isOnNetwork = ({ template }: CatalogFault): boolean =>
  template.templateType === "NetworkChaos";

/**
 * Returns whether a fault may begin while the previous one lasts. Only a network fault leaves all
 * pods running for another fault to hit. There may be no leader meanwhile, or two. An etcd member
 * slows down its own disk, so it must be reachable for that.
 */
const canOverlap = (previous: ScheduledFault, next: CatalogFault): boolean =>
  isOnNetwork(previous.fault) &&
  previous.durationSeconds > 1 &&
  !isOnNetwork(next) &&
  !(previous.fault.action === "isolate" && next.action === "slow-disk") &&
  !next.needsLeader;

/** Draws an integer from 1 to `max`. */
const upTo = (random: Random, max: number): number => 1 + randomInt(random, max);
/** Draws an integer above half of `max`, and at most `max`. */
const upperHalf = (random: Random, max: number): number =>
  max - randomInt(random, Math.ceil(max / 2));
