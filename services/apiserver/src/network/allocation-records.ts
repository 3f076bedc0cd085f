import type { KubeObject } from "@flotilla/api";
import type { AuxiliaryWrite, EtcdStore } from "../storage/etcd-store.ts";
import { resourcePrefix } from "../storage/keys.ts";

/**
 * Allocation records map a number, such as a port or an address, to its Service. A Service and its
 * records are always written and deleted in one transaction. So no failure leaks an allocation, and
 * two Services never get the same number, even through concurrent API servers.
 */
export interface AllocationRecords {
  /** The resource under which the records are cached. */
  resource: string;
  key(number: number | bigint): string;
  /** Returns the record to write for an owner, which is the "namespace/name" of a Service. */
  record(number: number | bigint, owner: string): Buffer;
  findOwner(stored: KubeObject): string | undefined;
}

/**
 * Returns the records of numbers that have no API object, such as node ports. Their keys are
 * `/registry/allocations/<pool>/<number>`.
 */
export const numberRecords = (pool: string): AllocationRecords => ({
  resource: "allocations",
  key: (number) => `${resourcePrefix("allocations", pool)}${number}`,
  record: (number, owner) =>
    Buffer.from(JSON.stringify({ metadata: { name: String(number) }, owner })),
  findOwner: (stored) => stored["owner"] as string | undefined,
});

/** Returns the change that allocates a number to an owner, or "taken" if it has another owner. */
export async function claimIn(
  store: Pick<EtcdStore, "cache" | "read">,
  records: AllocationRecords,
  number: number | bigint,
  owner: string,
): Promise<AuxiliaryWrite | "taken"> {
  const key = records.key(number);
  const hasOtherOwner = (record: KubeObject | undefined) =>
    record !== undefined && records.findOwner(record) !== owner;
  let entry = store.cache(records.resource).get(key);
  // The cache may not reflect the other owner's deletion yet.
  if (hasOtherOwner(entry?.object)) entry = await store.read(key);
  if (hasOtherOwner(entry?.object)) return "taken";
  return { key, revision: entry?.revision ?? 0, value: records.record(number, owner) };
}

/**
 * Returns the change that deletes a record, so that its number is free again. Undefined if it isn't
 * the owner's.
 */
export async function releaseIn(
  store: Pick<EtcdStore, "cache" | "read">,
  { resource, findOwner }: Pick<AllocationRecords, "resource" | "findOwner">,
  key: string,
  owner: string,
): Promise<AuxiliaryWrite | undefined> {
  const entry = store.cache(resource).get(key) ?? (await store.read(key));
  return entry && findOwner(entry.object) === owner
    ? { key, revision: entry.revision, value: undefined }
    : undefined;
}
