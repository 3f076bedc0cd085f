import type { FaultLeases } from "@flotilla/control";
import type { ActiveLab } from "@flotilla/exercise-runner/labs/core";
import type { Entry as LabEntry } from "@flotilla/exercises/labs";
import type { Entry, Frame, Key, LiveTable } from "@flotilla/recording";
import type { Fault } from "@flotilla/rpc/control";
import type { SavedDirectory } from "@flotilla/shell";
import type { Failover } from "../components/failover.ts";
import type { SavedNodes } from "../nodes/saved.ts";
import type { SavedFiles } from "./memory-files.ts";

/** A lab in progress. */
export interface SavedLab {
  readonly current: ActiveLab;
  /** The entries of the lab's journal. */
  readonly entries: readonly LabEntry[];
}

/**
 * A snapshot of a cluster with its recording. Opening the saved file resumes the cluster from it.
 */
export interface SavedCluster {
  /** The time in the cluster, in Unix milliseconds. */
  readonly at: number;
  readonly speed: number;
  readonly failover?: Failover;
  readonly nodes: SavedNodes;
  /** The files of the simulated host. */
  readonly home: SavedDirectory;
  readonly faults: readonly {
    readonly fault: Fault;
    readonly owner: string;
    readonly leftMs: number;
  }[];
  readonly recording: SavedFiles;
  readonly lab?: SavedLab;
  /** The entries that the dashboard showed last. */
  readonly entries: Frame["entries"];
}

/**
 * The keys of entries that aren't restored: faults are injected again, and request rates are stale.
 */
const NOT_RESTORED = /^(fault|traffic)\//;

/** Shows the saved state until the collectors have polled again. */
export function showSaved(live: LiveTable, { entries }: SavedCluster): void {
  for (const [key, entry] of Object.entries(entries) as [Key, Entry][]) {
    if (!NOT_RESTORED.test(key)) live.set(key, entry);
  }
}

/** Injects the saved faults again, for their remaining duration. */
export async function restoreFaults(
  leases: FaultLeases,
  { faults }: SavedCluster,
  note: (problem: string) => void,
): Promise<void> {
  for (const { fault, owner, leftMs } of faults) {
    await leases.inject(fault, owner, leftMs).catch((error: Error) => note(error.message));
  }
}
