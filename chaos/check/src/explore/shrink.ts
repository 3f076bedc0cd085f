import type { FaultSchedule, ScheduledFault } from "./schedule.ts";

/**
 * Yields a smaller schedule, must be told whether that fails too, and returns the smallest that
 * did.
 */
type Shrinker = Generator<FaultSchedule, FaultSchedule, boolean>;

/** Shrinks a failing schedule to the fewest faults, and then to the shortest. */
export function* shrink(failing: FaultSchedule): Shrinker {
  return yield* shorten(yield* removeFaults(failing));
}

/**
 * Removes halves and then smaller chunks, until no single fault can be removed. This is delta
 * debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input").
 */
function* removeFaults(failing: FaultSchedule): Shrinker {
  const tried = new Set<string>();
  let kept = [...failing.keys()];
  for (;;) {
    const candidate = [...withoutChunks(kept)].find((indexes) => !tried.has(indexes.join()));
    if (!candidate) return subset(failing, kept);
    tried.add(candidate.join());
    if (yield subset(failing, candidate)) kept = candidate;
  }
}

function* withoutChunks(indexes: readonly number[]): Generator<number[]> {
  for (let size = indexes.length; size > 1;) {
    size = Math.ceil(size / 2);
    for (let start = 0; start < indexes.length; start += size) yield indexes.toSpliced(start, size);
  }
}

const subset = (schedule: FaultSchedule, indexes: readonly number[]): FaultSchedule =>
  schedule
    .map((scheduled, i) => {
      if (!indexes.includes(i)) return undefined;
      return {
        ...scheduled,
        waitSeconds: i === indexes[0] ? 0 : scheduled.waitSeconds,
        overlaps: scheduled.overlaps && indexes.includes(i - 1),
      };
    })
    .filter((scheduled) => scheduled !== undefined);

/**
 * Halves each time for as long as the schedule fails. It doesn't bisect further: a fault that is
 * barely long enough rarely fails.
 */
function* shorten(failing: FaultSchedule): Shrinker {
  let shortest = failing;
  for (const field of ["waitSeconds", "durationSeconds"] as const) {
    for (const i of failing.keys()) {
      let candidate = halveTime(shortest, i, field);
      while (candidate && (yield candidate)) {
        shortest = candidate;
        candidate = halveTime(shortest, i, field);
      }
    }
  }
  return shortest;
}

/** Returns undefined if the time can't be shorter. */
function halveTime(
  schedule: FaultSchedule,
  i: number,
  field: keyof ScheduledFault & `${string}Seconds`,
): FaultSchedule | undefined {
  const scheduled = schedule[i];
  const next = schedule[i + 1];
  if (!scheduled) return undefined;
  // A fault must last until the one that overlaps it has begun.
  const minSeconds = field === "durationSeconds" && next?.overlaps ? next.waitSeconds + 1 : 1;
  const halfSeconds = Math.max(minSeconds, Math.ceil(scheduled[field] / 2));
  return halfSeconds < scheduled[field]
    ? schedule.with(i, { ...scheduled, [field]: halfSeconds })
    : undefined;
}
