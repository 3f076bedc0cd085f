import { quantityValue, type ResourceList } from "@flotilla/api";
import { parseDuration } from "@flotilla/base";

/**
 * The signals of eviction thresholds, with the node's condition for a shortage, and the resource's
 * name in messages.
 */
export const SIGNALS = {
  "memory.available": { condition: "MemoryPressure", resource: "memory" },
  "allocatableMemory.available": { condition: "MemoryPressure", resource: "memory" },
  "nodefs.available": { condition: "DiskPressure", resource: "ephemeral-storage" },
  "nodefs.inodesFree": { condition: "DiskPressure", resource: "inodes" },
  "imagefs.available": { condition: "DiskPressure", resource: "ephemeral-storage" },
  "imagefs.inodesFree": { condition: "DiskPressure", resource: "inodes" },
  "pid.available": { condition: "PIDPressure", resource: "pids" },
} as const;

export type Signal = keyof typeof SIGNALS;
export type Pressure = (typeof SIGNALS)[Signal]["condition"];

/** An absolute quantity (bytes or a count), or a fraction of the capacity between 0 and 1. */
export type Amount = { value: number } | { fraction: number };

export interface Threshold {
  signal: Signal;
  /** Pods are evicted if less than this is available. */
  least: Amount;
  /** How long the threshold has to be crossed before pods are evicted. 0 means a hard threshold. */
  graceMs: number;
  /** Evictions continue until this much more than the threshold is available. */
  reclaim?: Amount;
}

export interface EvictionFlags {
  hard: readonly string[];
  soft: readonly string[];
  softGracePeriod: Readonly<Record<string, string>>;
  minimumReclaim: Readonly<Record<string, string>>;
  /** Whether the hard threshold for the node's memory also applies to that of all pods. */
  enforcesAllocatable?: boolean;
}

/**
 * Parses the eviction flags.
 * @throws Error that names the invalid value
 */
export function parseThresholds(flags: EvictionFlags): Threshold[] {
  const graces = new Map(
    Object.entries(flags.softGracePeriod).map(([name, text]) => [
      parseSignal(name),
      parseGracePeriod(name, text),
    ]),
  );
  const reclaims = new Map(
    Object.entries(flags.minimumReclaim).map(([name, text]) => [
      parseSignal(name),
      parseAmount(name, text),
    ]),
  );

  const parse = (text: string, grace: (signal: Signal) => number): Threshold | undefined => {
    const [name = "", amount] = text.split("<");
    if (amount === undefined) {
      throw new Error(
        `invalid eviction threshold syntax ${text}, expected <signal><operator><value>`,
      );
    }

    const signal = parseSignal(name);
    const least = parseAmount(name, amount);
    // "0%" disables a threshold
    if (("fraction" in least ? least.fraction : least.value) === 0) return undefined;
    const reclaim = reclaims.get(signal);
    return { signal, least, graceMs: grace(signal), ...(reclaim ? { reclaim } : {}) };
  };

  const softGrace = (signal: Signal) => {
    const graceMs = graces.get(signal);
    if (graceMs === undefined) {
      throw new Error(`grace period must be specified for the soft eviction threshold ${signal}`);
    }
    return graceMs;
  };

  const thresholds = [
    ...flags.hard.map((text) => parse(text, () => 0)),
    ...flags.soft.map((text) => parse(text, softGrace)),
  ].filter((threshold) => threshold !== undefined);

  const ofPods = thresholds
    .filter(({ signal, graceMs }) => signal === "memory.available" && graceMs === 0)
    .map((threshold): Threshold => ({ ...threshold, signal: "allocatableMemory.available" }));
  return flags.enforcesAllocatable ? [...thresholds, ...ofPods] : thresholds;
}

function parseSignal(name: string): Signal {
  if (name in SIGNALS) return name as Signal;
  throw new Error(`unsupported eviction signal ${name}`);
}

function parseGracePeriod(name: string, text: string): number {
  const ms = parseDuration(text);
  if (ms === undefined || ms < 0) {
    throw new Error(`invalid eviction grace period specified for ${name}: ${text}`);
  }
  return ms;
}

function parseAmount(name: string, text: string): Amount {
  const fraction = /^(\d+(?:\.\d+)?)%$/.exec(text);
  if (fraction) return { fraction: Number(fraction[1]) / 100 };
  try {
    return { value: quantityValue(text) };
  } catch (cause) {
    throw new Error(`invalid eviction threshold of ${name}: ${text}`, { cause });
  }
}

export const amountIn = (amount: Amount, capacity: number): number =>
  "fraction" in amount ? Math.floor(amount.fraction * capacity) : amount.value;

/**
 * Returns the resources that pods can't request, because they would be evicted before they could
 * use them.
 */
export function evictionReserve(
  thresholds: readonly Threshold[],
  capacity: ResourceList,
): ResourceList {
  const reserve: ResourceList = {};
  for (const { signal, least, graceMs } of thresholds) {
    const name =
      signal === "memory.available" || signal === "nodefs.available"
        ? SIGNALS[signal].resource
        : undefined;
    if (name && graceMs === 0) {
      reserve[name] = String(amountIn(least, quantityValue(capacity[name])));
    }
  }
  return reserve;
}
