import type { Int64 } from "../../types.ts";
import type { ResourceSlice } from "./types.ts";

/**
 * Returns the name of the pool to which a slice or an allocated device belongs. Drivers can use the
 * same pool names.
 */
export const poolKey = (driver: string, pool: string): string => `${driver}/${pool}`;

/**
 * Returns the slices that describe the present devices, in the order of their names. While a driver
 * changes a pool, it has slices of two generations, and the older ones no longer count.
 */
export function newestSlices(slices: readonly ResourceSlice[]): ResourceSlice[] {
  const getKey = ({ driver, pool }: ResourceSlice["spec"]) => poolKey(driver, pool.name);
  const newest = new Map<string, Int64>();
  for (const { spec } of slices) {
    const { generation } = spec.pool;
    if (generation >= (newest.get(getKey(spec)) ?? 0)) newest.set(getKey(spec), generation);
  }
  return slices
    .filter(({ spec }) => spec.pool.generation === newest.get(getKey(spec)))
    .sort((a, b) => (a.metadata.name! < b.metadata.name! ? -1 : 1));
}
