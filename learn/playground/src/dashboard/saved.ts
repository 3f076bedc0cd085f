import type { FaultLeases } from "@flotilla/control";
import type { Current } from "@flotilla/lab-runner/core";
import type { Entry as LabEntry } from "@flotilla/labs";
import type { Entry, Frame, Key, LiveTable } from "@flotilla/recording";
import type { Fault } from "@flotilla/rpc/control";
import type { SavedFolder } from "@flotilla/shell";
import type { SavedMachines } from "../nodes/saved.ts";
import type { SavedFiles } from "./memory-files.ts";

/** A lab that had begun. */
export interface SavedLab {
  readonly current: Current;
  /** The entries of its journal. */
  readonly entries: readonly LabEntry[];
}

/** A cluster as it was at a moment, with its recorded past. A file with it goes on from there when somebody opens it. */
export interface SavedCluster {
  /** The time in the cluster, in Unix milliseconds. */
  readonly at: number;
  readonly speed: number;
  readonly machines: SavedMachines;
  /** The files of the reader's pretended computer. */
  readonly home: SavedFolder;
  readonly faults: readonly { readonly fault: Fault; readonly owner: string; readonly left_ms: number }[];
  readonly recording: SavedFiles;
  readonly lab?: SavedLab;
  /** What the page has shown last. */
  readonly entries: Frame["entries"];
}

/** Faults begin anew, and the requests of the last second are over. */
const OVER = /^(fault|traffic)\//;

/** Shows the cluster as it was, until it is observed again. */
export function showSaved(live: LiveTable, { entries }: SavedCluster): void {
  for (const [key, entry] of Object.entries(entries) as [Key, Entry][]) if (!OVER.test(key)) live.set(key, entry);
}

/** Breaks again what was broken, for the time that was left. */
export async function breakAgain(leases: FaultLeases, { faults }: SavedCluster, note: (problem: string) => void): Promise<void> {
  for (const { fault, owner, left_ms } of faults) await leases.inject(fault, owner, left_ms).catch((error: Error) => note(error.message));
}
