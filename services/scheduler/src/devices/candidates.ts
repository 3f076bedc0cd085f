import { poolKey } from "@flotilla/api";
import type { Pool, PooledDevice } from "./pools.ts";
import { type Option, requestError, selectsDevice, toleratesDevice } from "./request.ts";
import { computeConsumption, type DeviceUsage } from "./usage.ts";

export interface Candidate {
  pooled: PooledDevice;
  /**
   * Set if a selector has failed for the device. This only matters if the search gets as far as
   * this device.
   */
  error?: Error;
}

/**
 * Returns the devices among which a request for a certain number chooses. Incomplete and invalid
 * pools offer none.
 */
export function candidatesForCount(pools: readonly Pool[], option: Option): Candidate[] {
  const devices = pools
    .filter((pool) => pool.complete && pool.valid)
    .flatMap((pool) => pool.devices);
  const found: Candidate[] = [];
  for (const pooled of devices) {
    try {
      if (selectsDevice(option, pooled) && toleratesDevice(option, pooled)) found.push({ pooled });
    } catch (error) {
      found.push({ pooled, error: error as Error });
    }
  }
  return found;
}

/**
 * Returns the devices that a request for all devices must get. Those with too little capacity don't
 * count. Those that are tainted or belong to another claim do, so the request can't be satisfied
 * then.
 * @throws Error if a selector fails, or if a pool is incomplete or invalid
 */
export function candidatesForAll(
  pools: readonly Pool[],
  option: Option,
  usage: DeviceUsage,
): Candidate[] {
  const unusable = pools.find(({ complete, valid }) => !complete || !valid);
  if (unusable) {
    const state = unusable.complete ? "invalid" : "being updated";
    throw requestError(
      option,
      `asks for all devices, but resource pool ${poolKey(unusable.driver, unusable.name)} is currently ${state}`,
    );
  }
  const isEnough = (pooled: PooledDevice) => {
    const consumed = computeConsumption(pooled.device, option.capacity?.requests);
    return consumed !== "refused" && usage.hasCapacity(pooled, consumed);
  };
  const devices = pools.flatMap((pool) => pool.devices);
  return devices
    .filter((pooled) => selectsDevice(option, pooled) && isEnough(pooled))
    .map((pooled) => ({ pooled }));
}
