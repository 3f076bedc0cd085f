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
import { formatQuantities, formatTaint } from "./build-nodes.ts";
import type { HollowPoolDoc } from "./schema.ts";

/** Validates the field `hollowNodePools`. */
export function validatePools(docs: readonly HollowPoolDoc[], errors: FieldErrors): void {
  for (const [i, doc] of docs.entries()) {
    const path = `hollowNodePools[${i}].`;
    if (docs.slice(0, i).some(({ name }) => name === doc.name)) {
      errors.duplicate(`${path}name`, doc.name);
    }
    if (doc.startLatency && parseDuration(doc.startLatency) === undefined) {
      errors.invalid(
        `${path}startLatency`,
        doc.startLatency,
        "must be a duration such as 500ms or 2s",
      );
    }
    validateHollowPool(buildPool(doc), path, errors);
  }
}

/** Fills in a pool's defaults. `planPools` assigns its pod subnet. */
function buildPool(doc: HollowPoolDoc): HollowPool {
  const { resources = {}, startLatency = "0s", taints, ...settings } = doc;
  const { gpus, ...amounts } = resources;
  return hollowPool({
    ...settings,
    taints: taints?.map(formatTaint),
    capacity: formatQuantities({ ...amounts, ...(gpus && { [GPU_RESOURCE]: gpus }) }),
    startLatencyMs: parseDuration(startLatency),
  });
}

/**
 * Returns a cluster's pools after `flotilla up`, and explains each change that isn't possible.
 * Pure.
 * @param fromFile replaces the existing pools, if the cluster file has any
 * @param count the value of --hollow-nodes
 */
export function planPools(
  before: readonly HollowPool[],
  fromFile: readonly HollowPoolDoc[] | undefined,
  count: number | undefined,
): { pools: HollowPool[]; refused: string[] } {
  const wanted = new Map((fromFile?.map(buildPool) ?? before).map((pool) => [pool.name, pool]));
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
