import { readFile } from "node:fs/promises";

/**
 * A node is starved if processes waited for a CPU for a larger share of the time than this, in
 * percent.
 */
const STARVED_PERCENT = 50;

/**
 * Whether this node's processes were stalled on CPU for most of the last ten seconds. Kernels
 * without Pressure Stall Information count as not starved.
 */
export async function isStarved(): Promise<boolean> {
  const text = await readFile("/proc/pressure/cpu", "utf8").catch(() => "");
  return Number(/^some avg10=(\S+)/m.exec(text)?.[1] ?? 0) > STARVED_PERCENT;
}
