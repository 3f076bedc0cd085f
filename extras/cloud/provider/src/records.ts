import { readFileSync } from "node:fs";
import type { LoadBalancer, Route, Volume } from "@flotilla/cloud-api";
import { replaceFile } from "@flotilla/process";

/** What the cloud knows of an instance beyond what its machine says. */
export interface InstanceRecord {
  id: string;
  zone: string;
  type: string;
  group: string;
}

/** Everything that the cloud must remember. Invariant: the file is written before a request that changes something is answered. */
export interface Records {
  /** By the name of the machine. */
  instances: Record<string, InstanceRecord>;
  /** How many instances each node group should have. */
  targets: Record<string, number>;
  loadBalancers: Record<string, LoadBalancer>;
  routes: Record<string, Route>;
  volumes: Record<string, Volume>;
}

export const emptyRecords = (): Records => ({ instances: {}, targets: {}, loadBalancers: {}, routes: {}, volumes: {} });

/** The records, and how to keep them. */
export interface RecordStore {
  readonly records: Records;
  save(): void;
}

/** Keeps the records in a file of JSON. */
export function fileStore(path: string): RecordStore {
  let records = emptyRecords();
  try {
    records = { ...records, ...(JSON.parse(readFileSync(path, "utf8")) as Records) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  return { records, save: () => replaceFile(path, JSON.stringify(records, undefined, 2), 0o600) };
}
