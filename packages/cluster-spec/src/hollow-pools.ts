import { isDeepStrictEqual } from "node:util";
import type { FieldErrors } from "@flotilla/api/field-error.ts";
import {
  DEFAULT_POOL,
  GPU_RESOURCE,
  type HollowPool,
  hollowPodSubnet,
  hollowPool,
  validateHollowPool,
} from "@flotilla/api/hollow.ts";
import { parseDuration } from "@flotilla/base";
import type { HollowPoolDoc } from "./schema.ts";

/** An item of `hollowNodePools` in a cluster file, with taints in the form key=value:Effect. */
type PoolFields = Omit<HollowPoolDoc, "taints"> & { taints?: string[] };

/**
 * Validates the pools of a cluster file and fills in their defaults. `planPools` assigns their pod
 * subnets.
 */
export function poolsFrom(docs: readonly PoolFields[], errors: FieldErrors): HollowPool[] {
  return docs.map(
    ({ resources: { gpus, ...resources } = {}, startLatency = "0s", ...settings }, i) => {
      const path = `hollowNodePools[${i}].`;
      if (docs.slice(0, i).some(({ name }) => name === settings.name)) {
        errors.duplicate(`${path}name`, settings.name);
      }

      const startLatencyMs = parseDuration(startLatency);
      if (startLatencyMs === undefined) {
        errors.invalid(
          `${path}startLatency`,
          startLatency,
          "must be a duration such as 500ms or 2s",
        );
      }

      const amounts = Object.entries({ ...resources, ...(gpus && { [GPU_RESOURCE]: gpus }) });
      const capacity = Object.fromEntries(
        amounts.map(([name, value]) => [
          name,
          typeof value === "string" ? value : JSON.stringify(value),
        ]),
      );

      const pool = hollowPool({ ...settings, capacity, startLatencyMs });
      validateHollowPool(pool, path, errors);
      return pool;
    },
  );
}

/**
 * Returns a cluster's pools after `flotilla up`, and explains each change that isn't possible.
 * Pure.
 * @param fromFile replaces the existing pools, if the cluster file has any
 * @param count the value of --hollow-nodes
 */
export function planPools(
  before: readonly HollowPool[],
  fromFile: readonly HollowPool[] | undefined,
  count: number | undefined,
): { pools: HollowPool[]; refused: string[] } {
  const wanted = new Map((fromFile ?? before).map((pool) => [pool.name, pool]));
  if (count !== undefined) {
    const pool =
      wanted.get(DEFAULT_POOL) ??
      before.find(({ name }) => name === DEFAULT_POOL) ??
      hollowPool({});
    wanted.set(DEFAULT_POOL, { ...pool, count });
  }

  const taken = new Set(before.map(({ podSubnet }) => podSubnet));
  const refused: string[] = [];

  const pools = [...wanted.values()].map((pool) => {
    const old = before.find(({ name }) => name === pool.name);
    const planned = { ...pool, podSubnet: old?.podSubnet ?? claimSubnet(taken) };

    // A kubelet sets labels and taints only when it registers its node.
    if (
      old &&
      old.count > 0 &&
      pool.count > 0 &&
      !isDeepStrictEqual({ ...old, count: pool.count }, planned)
    ) {
      refused.push(
        `hollowNodePools: only the count of the pool "${pool.name}" can change while it has nodes, so give it a new name`,
      );
    }
    return planned;
  });

  return { pools, refused };
}

function claimSubnet(taken: Set<string>): string {
  let n = 0;
  while (taken.has(hollowPodSubnet(n))) n++;
  taken.add(hollowPodSubnet(n));
  return hollowPodSubnet(n);
}
