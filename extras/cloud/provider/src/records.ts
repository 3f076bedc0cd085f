import { readFileSync } from "node:fs";
import type { LoadBalancer, Route, Volume } from "@flotilla/cloud-api";
import { replaceFile } from "@flotilla/process";

/** The instance metadata that flotillad doesn't have. */
export interface InstanceRecord {
  id: string;
  zone: string;
  type: string;
  group: string;
}

/**
 * The cloud's persistent state. Invariant: it is saved before the response to a mutating request is
 * sent.
 */
export interface Records {
  /** The record of each instance, by instance name. */
  instances: Record<string, InstanceRecord>;
  /** The target size of each node group. */
  targets: Record<string, number>;
  loadBalancers: Record<string, LoadBalancer>;
  routes: Record<string, Route>;
  volumes: Record<string, Volume>;
}

export const emptyRecords = (): Records => ({
  instances: {},
  targets: {},
  loadBalancers: {},
  routes: {},
  volumes: {},
});

export interface RecordStore {
  readonly records: Records;
  save(): void;
}

/** Persists the records in a JSON file. */
export function fileStore(path: string): RecordStore {
  let records = emptyRecords();
  try {
    records = { ...records, ...(JSON.parse(readFileSync(path, "utf8")) as Records) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  return { records, save: () => replaceFile(path, JSON.stringify(records, undefined, 2), 0o600) };
}
