/** A memory sample, in bytes by owner. */
export interface Snapshot {
  minutes: number;
  memory: Record<string, number>;
}

export interface Growth {
  what: string;
  /** The medians of the first and the last quarter of the time that counts. */
  beforeBytes: number;
  afterBytes: number;
  isFlat: boolean;
}

/** The first part of the time only fills caches, logs and the recording, which have limits. */
const WARM_UP_FRACTION = 0.5;
/** Memory counts as flat if it grows by less than this fraction in the rest of the time. */
const MAX_GROWTH = 0.1;
/** Growth below this is treated as noise. */
const NOISE_BYTES = 3e6;

/** Judges whether memory stays flat in the second half of the time. */
export function computeGrowth(snapshots: readonly Snapshot[]): Growth[] {
  const end = snapshots.at(-1)?.minutes ?? 0;
  const late = snapshots.filter(({ minutes }) => minutes >= end * WARM_UP_FRACTION);
  const quarter = Math.ceil(late.length / 4);
  return Object.keys(snapshots[0]?.memory ?? {}).map((what) => {
    const sizes = late.map(({ memory }) => memory[what]!);
    const beforeBytes = median(sizes.slice(0, quarter));
    const afterBytes = median(sizes.slice(-quarter));
    return {
      what,
      beforeBytes,
      afterBytes,
      isFlat: afterBytes - beforeBytes < Math.max(NOISE_BYTES, beforeBytes * MAX_GROWTH),
    };
  });
}

const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[values.length >> 1]!;
