import {
  addQuantity,
  compareQuantity,
  formatQuantity,
  parseQuantity,
  type Quantity,
  type ResourceClaim,
  subtractQuantity,
} from "@flotilla/api";
import type { Device } from "@flotilla/kube-cel";
import { deviceId, type Pool, type PooledDevice } from "./pools.ts";

export type Allocation = NonNullable<NonNullable<ResourceClaim["status"]>["allocation"]>;
export type AllocatedDevice = NonNullable<NonNullable<Allocation["devices"]>["results"]>[number];
type Amounts = Record<string, string>;

const quantity = (text: unknown): Quantity => parseQuantity(String(text));

/**
 * What is in use of all devices. Invariants:
 * 1. A device that doesn't allow several allocations belongs to one claim.
 * 2. The sum of what claims use of a device's capacity, or of a shared counter, is never more than
 *    there is.
 * 3. A device uses its shared counters once, however many claims have a share of it.
 */
export class DeviceUsage {
  private readonly exclusive = new Set<string>();
  /** Used amounts by the name of the device and its capacity, or by pool and counter. */
  private readonly used = new Map<string, Quantity>();
  /** The number of allocations of each device. */
  private readonly users = new Map<string, number>();
  private readonly pools: ReadonlyMap<string, Pool>;
  private readonly devices: ReadonlyMap<string, PooledDevice>;

  constructor(pools: readonly Pool[], allocations: Iterable<Allocation>) {
    this.pools = new Map(pools.map((pool) => [`${pool.driver}/${pool.name}`, pool]));
    this.devices = new Map(
      pools.flatMap((pool) => pool.devices.map((device) => [device.id, device])),
    );
    for (const { devices } of allocations) {
      for (const result of devices?.results ?? []) {
        if (result.adminAccess) continue; // an administrator's access takes nothing from others
        const known = this.devices.get(deviceId(result));
        // A share of a device without capacities has no amounts.
        if (known) {
          this.take(
            known,
            result.shareID ? ((result.consumedCapacity ?? {}) as Amounts) : undefined,
          );
        }
        // Its driver has withdrawn it, and may offer it again.
        else {
          this.exclusive.add(deviceId(result));
        }
      }
    }
  }

  /** Returns whether the device is allocated exclusively to one claim. */
  isOwned({ id }: PooledDevice): boolean {
    return this.exclusive.has(id);
  }

  /** Returns whether any claim has the device or a share of it. */
  isInUse({ id }: PooledDevice): boolean {
    return Boolean(this.users.get(id));
  }

  /** Returns whether these amounts of the device's capacity are free. */
  hasCapacity(
    { id, device: { capacity = {} } }: PooledDevice,
    consumed: Amounts | undefined,
  ): boolean {
    return Object.entries(consumed ?? {}).every(([name, wanted]) =>
      this.isAvailable(`${id} ${name}`, capacity[name]?.value, wanted),
    );
  }

  /** Returns whether the device has its shared counters already, or can get them. */
  hasCounters(pooled: PooledDevice): boolean {
    if (this.isInUse(pooled)) return true;
    return this.listCounters(pooled).every(
      ([key, total, wanted]) => total !== undefined && this.isAvailable(key, total, wanted),
    );
  }

  take(pooled: PooledDevice, consumed: Amounts | undefined): void {
    this.change(pooled, consumed, 1);
    if (!consumed) this.exclusive.add(pooled.id);
  }

  release(pooled: PooledDevice, consumed: Amounts | undefined): void {
    this.change(pooled, consumed, -1);
    if (!consumed) this.exclusive.delete(pooled.id);
  }

  private isAvailable(key: string, total: unknown, wanted: unknown): boolean {
    return (
      compareQuantity(
        addQuantity(this.used.get(key) ?? quantity("0"), quantity(wanted)),
        quantity(total),
      ) <= 0
    );
  }

  private change(pooled: PooledDevice, consumed: Amounts | undefined, users: 1 | -1): void {
    const by = users > 0 ? addQuantity : subtractQuantity;
    const change = (key: string, amount: unknown) =>
      this.used.set(key, by(this.used.get(key) ?? quantity("0"), quantity(amount)));
    for (const [name, amount] of Object.entries(consumed ?? {})) {
      change(`${pooled.id} ${name}`, amount);
    }
    const before = this.users.get(pooled.id) ?? 0;
    this.users.set(pooled.id, before + users);
    if (before === 0 || before + users === 0) {
      for (const [key, , amount] of this.listCounters(pooled)) change(key, amount);
    }
  }

  /** Returns the shared counters that the device uses, with their total amounts. */
  private listCounters({
    driver,
    pool,
    device,
  }: PooledDevice): [key: string, total: string | undefined, amount: string][] {
    const counters = this.pools.get(`${driver}/${pool}`)?.counters;
    return (device.consumesCounters ?? []).flatMap(({ counterSet, counters: amounts }) =>
      Object.entries(amounts ?? {}).map(
        ([name, { value }]): [string, string | undefined, string] => {
          const key = `${counterSet}/${name}`;
          return [`${driver}/${pool} ${key}`, counters?.get(key), String(value)];
        },
      ),
    );
  }
}

/**
 * Returns how much capacity a claim consumes from a device that several claims share: what it
 * requests, or else the default, rounded up to an amount that the device allows (KEP-5075). Returns
 * "refused" if it requests more than that. The result is undefined for a device that only one claim
 * can have.
 */
export function computeConsumption(
  device: Device,
  requested: Amounts = {},
): Amounts | undefined | "refused" {
  const { capacity = {}, allowMultipleAllocations } = device;
  for (const [name, amount] of Object.entries(requested)) {
    const total = capacity[name]?.value;
    if (total === undefined || compareQuantity(quantity(amount), quantity(total)) > 0) {
      return "refused";
    }
  }
  if (!allowMultipleAllocations) return undefined;
  const consumed: Amounts = {};
  for (const [name, { value, requestPolicy }] of Object.entries(capacity)) {
    const wanted = requested[name];
    const allowed =
      wanted === undefined
        ? quantity(requestPolicy?.default ?? value)
        : roundUp(quantity(wanted), requestPolicy);
    if (!allowed) return "refused";
    consumed[name] = formatQuantity(allowed);
  }
  return consumed;
}

type Policy = NonNullable<NonNullable<Device["capacity"]>[string]["requestPolicy"]>;

function roundUp(wanted: Quantity, policy: Policy | undefined): Quantity | undefined {
  if (policy?.validValues?.length) {
    return policy.validValues.map(quantity).find((value) => compareQuantity(value, wanted) >= 0);
  }
  const { min, max, step } = policy?.validRange ?? {};
  if (min === undefined) return wanted;
  if (compareQuantity(wanted, quantity(min)) < 0) return quantity(min);
  let amount = wanted;
  if (step !== undefined) {
    const size = quantity(step).nanos;
    const above = wanted.nanos - quantity(min).nanos;
    // Upstream writes such amounts with binary units, whichever units the claim and the device
    // have.
    amount = {
      format: "BinarySI",
      nanos: quantity(min).nanos + ((above + size - 1n) / size) * size,
    };
  }
  return max !== undefined && compareQuantity(amount, quantity(max)) > 0 ? undefined : amount;
}
