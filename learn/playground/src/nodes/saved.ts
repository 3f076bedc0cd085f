import type { SavedFolder } from "@flotilla/shell";

/** The machines of a cluster as they were at a moment, as JSON. Everything starts again from it, as after a power failure. */
export interface SavedMachines {
  /** The files of each member of the store, by the names of its machine and then by their paths. Each byte is a character. */
  readonly disks: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The names under which schedulers and controller managers took part in elections, by `component-machine`. */
  readonly candidates: Readonly<Record<string, string>>;
  /** The machines that were switched off. */
  readonly off: readonly string[];
  /** What was paused: whole machines by their names, and components as `component-machine`. */
  readonly paused: readonly string[];
  /** The kubelet's files and the volumes of pods, by node. */
  readonly nodeDisks: Readonly<Record<string, SavedFolder>>;
}
