import { readFile } from "node:fs/promises";

/** How long tasks were stalled on a resource (Pressure Stall Information, KEP-4205). */
export interface PressureStall {
  /** The stalls during which at least one process waited (`some`), or all of them did (`full`). */
  some: StallStats;
  full: StallStats;
}

interface StallStats {
  /** The total stall time in nanoseconds, as in the Summary API. */
  total: number;
  /** The stalled share of the last 10, 60 and 300 seconds, in percent. */
  avg10: number;
  avg60: number;
  avg300: number;
}

/** The stalls on each resource. A resource is undefined if the kernel doesn't measure it. */
export type PressureStalls = Record<"cpu" | "memory" | "io", PressureStall | undefined>;

/**
 * Reads the pressure of each resource.
 * @param read returns a file's text, or "" if there is none
 */
export async function readPressures(
  read: (resource: keyof PressureStalls) => Promise<string>,
): Promise<PressureStalls> {
  const [cpu, memory, io] = await Promise.all([read("cpu"), read("memory"), read("io")]);
  return { cpu: parsePressure(cpu), memory: parsePressure(memory), io: parsePressure(io) };
}

/**
 * Reads the node's pressure stalls. A kernel without Pressure Stall Information has no such files,
 * or refuses to read them.
 */
export const nodePressures = (): Promise<PressureStalls> =>
  readPressures((resource) => readFile(`/proc/pressure/${resource}`, "utf8").catch(() => ""));

/** Parses two lines such as "some avg10=1.50 avg60=0.20 avg300=0.00 total=12345". */
function parsePressure(text: string): PressureStall | undefined {
  const parseLine = (kind: string): StallStats | undefined => {
    const [, avg10, avg60, avg300, total] =
      new RegExp(`^${kind} avg10=(\\S+) avg60=(\\S+) avg300=(\\S+) total=(\\d+)`, "m").exec(text) ??
      [];
    if (total === undefined) return undefined;
    return {
      total: Number(total) * 1000,
      avg10: Number(avg10),
      avg60: Number(avg60),
      avg300: Number(avg300),
    };
  };
  const some = parseLine("some");
  // Kernels before 5.13 have no such line for the CPU.
  return some && { some, full: parseLine("full") ?? { total: 0, avg10: 0, avg60: 0, avg300: 0 } };
}
