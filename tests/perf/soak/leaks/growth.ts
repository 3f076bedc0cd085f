/**
 * What is counted, and from which growth on it is a leak: per 1,000 pods, and in the whole run,
 * since small numbers vary by chance.
 */
const LIMITS = {
  heap: { perThousand: 100_000, total: 250_000, bytes: true },
  buffers: { perThousand: 300_000, total: 1_000_000, bytes: true },
  "resident memory": { perThousand: 5_000_000, total: 15_000_000, bytes: true },
  descriptors: { perThousand: 1, total: 3, bytes: false },
  threads: { perThousand: 1, total: 3, bytes: false },
  processes: { perThousand: 1, total: 3, bytes: false },
  "network namespaces": { perThousand: 1, total: 3, bytes: false },
  links: { perThousand: 1, total: 3, bytes: false },
  routes: { perThousand: 1, total: 3, bytes: false },
  "routing rules": { perThousand: 1, total: 3, bytes: false },
  "packet filter rules": { perThousand: 1, total: 5, bytes: false },
  mounts: { perThousand: 1, total: 3, bytes: false },
  cgroups: { perThousand: 1, total: 3, bytes: false },
  files: { perThousand: 5, total: 10, bytes: false },
  "disk space": { perThousand: 2_000_000, total: 5_000_000, bytes: true },
  keys: { perThousand: 5, total: 20, bytes: false },
} as const;

/**
 * Caches of limited size, which fill in the first thousands of pods. Below this size a component's
 * growth isn't a leak.
 */
const CACHES: readonly { component: RegExp; unit: string; bytes: number; what: string }[] = [
  {
    component: /^apiserver@/,
    unit: "heap",
    bytes: 70e6,
    what: "the recent changes of each resource, for watches that reconnect",
  },
  { component: /^apiserver@/, unit: "buffers", bytes: 50e6, what: "the same changes as bytes" },
  { component: /^apiserver@/, unit: "resident memory", bytes: 350e6, what: "both" },
  { component: /^etcd@/, unit: "heap", bytes: 25e6, what: "20,000 entries of the log" },
  {
    component: /^etcd@/,
    unit: "buffers",
    bytes: 70e6,
    what: "24 MB of the log, 16 MB of values, and what is being read and written",
  },
  { component: /^etcd@/, unit: "resident memory", bytes: 250e6, what: "both" },
  {
    component: /^(kubelet|scheduler|controller-manager)@/,
    unit: "heap",
    bytes: 18e6,
    what: "4,096 events that may be repeated",
  },
  {
    component: /\/etcd\/member$/,
    unit: "disk space",
    bytes: 520e6,
    what: "up to 200,000 entries of the log, 2 KB each",
  },
  {
    component: /^recording/,
    unit: "disk space",
    bytes: 64e6,
    what: "the recording of the dashboard",
  },
  { component: /^recording/, unit: "files", bytes: 1000, what: "its files" },
];

/** With fewer points, the second half of a run has no slope of its own. */
export const MIN_POINTS = 5;

export type Unit = keyof typeof LIMITS;

export interface Reading {
  /** What the metric belongs to, such as "kubelet@worker1 (123)". */
  what: string;
  unit: Unit;
  value: number;
}

/** All readings at one moment. */
export interface Point {
  /** How many pods the cluster has had until then. */
  pods: number;
  readings: readonly Reading[];
}

export interface Growth {
  what: string;
  unit: Unit;
  first: number;
  last: number;
  perThousand: number;
  leaks: boolean;
}

/**
 * Returns the growth of everything that is there at the last point and has been for at least half
 * of them, the fastest first.
 * @throws Error if a point has two readings with the same name, whose mix would hide a leak
 */
export function computeGrowth(points: readonly Point[]): Growth[] {
  const series = new Map<string, { reading: Reading; xs: number[]; ys: number[] }>();
  for (const { pods, readings } of points) {
    for (const reading of readings) {
      const key = `${reading.what}\n${reading.unit}`;
      const one = series.get(key) ?? { reading, xs: [], ys: [] };
      if (one.xs.at(-1) === pods / 1000) {
        throw new Error(`${reading.what} has two readings of ${reading.unit}`);
      }

      series.set(key, one);
      one.xs.push(pods / 1000);
      one.ys.push(reading.value);
    }
  }

  const end = points.at(-1)!.pods / 1000;
  return [...series.values()]
    .filter(({ xs }) => xs.at(-1) === end && xs.length >= Math.max(3, points.length / 2))
    .map(({ reading: { what, unit }, xs, ys }) => {
      const first = ys[0]!;
      const last = ys.at(-1)!;
      const perThousand = slope(xs, ys);

      // What fills a cache of limited size grows at first, but not any more in the second half.
      const half = Math.floor(xs.length / 2);
      const late = xs.length >= MIN_POINTS ? slope(xs.slice(half), ys.slice(half)) : perThousand;

      const limit = LIMITS[unit];
      const total = perThousand * (xs.at(-1)! - xs[0]!);
      const grows = Math.min(perThousand, late) > limit.perThousand && total > limit.total;
      const isCache = CACHES.some(
        (cache) => cache.unit === unit && cache.component.test(what) && last <= cache.bytes,
      );
      return { what, unit, first, last, perThousand, leaks: grows && !isCache };
    })
    .sort(
      (a, b) =>
        b.perThousand / LIMITS[b.unit].perThousand - a.perThousand / LIMITS[a.unit].perThousand,
    );
}

/**
 * Returns the processes that were measured at first, but not at last. A restart frees what has
 * leaked, and a leak may be its cause.
 */
export function findInterrupted(first: readonly Reading[], last: readonly Reading[]): string[] {
  const listProcesses = (readings: readonly Reading[]) =>
    readings.filter(({ unit }) => unit === "heap").map(({ what }) => what);

  const remaining = listProcesses(last);
  return listProcesses(first).filter((name) => !remaining.includes(name));
}

/**
 * The median of the slopes between all pairs of points (Theil and Sen). A single outlier doesn't
 * change it much.
 */
function slope(xs: readonly number[], ys: readonly number[]): number {
  const slopes = xs
    .flatMap((x, i) => xs.slice(i + 1).map((later, j) => (ys[i + 1 + j]! - ys[i]!) / (later - x)))
    .sort((a, b) => a - b);
  const middle = slopes.length >> 1;
  return slopes.length % 2 === 1 ? slopes[middle]! : (slopes[middle - 1]! + slopes[middle]!) / 2;
}

export const show = (unit: Unit, value: number): string =>
  LIMITS[unit].bytes ? `${(value / 1024).toFixed(0)} KiB` : String(Math.round(value * 10) / 10);

/** Prints a table of everything that grows, or of what grows most if nothing leaks. */
export function table(growths: readonly Growth[]): string {
  const rows = growths.map(({ what, unit, first, last, perThousand }) => [
    what,
    unit,
    show(unit, first),
    show(unit, last),
    show(unit, perThousand),
  ]);
  const all = [["whose", "what", "first", "last", "per 1,000 pods"], ...rows];
  const widths = all[0]!.map((_, column) => Math.max(...all.map((row) => row[column]!.length)));
  return all
    .map((row) =>
      row
        .map((cell, i) => (i < 2 ? cell.padEnd(widths[i]!) : cell.padStart(widths[i]!)))
        .join("  "),
    )
    .join("\n");
}
