import type { SavedDirectory } from "@flotilla/shell";

/**
 * A JSON snapshot of a cluster's nodes. Restoring it restarts everything, as after a power failure.
 */
export interface SavedNodes {
  /** The files of each etcd member, by node name and then by path. Each character is one byte. */
  readonly disks: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /**
   * The leader election identities of the schedulers and controller managers, by `component-node`.
   */
  readonly candidates: Readonly<Record<string, string>>;
  /** The nodes that were powered off. */
  readonly off: readonly string[];
  /** What was paused: nodes by name, and components as `component-node`. */
  readonly paused: readonly string[];
  /** The kubelet's files and the volumes of pods, by node. */
  readonly nodeDisks: Readonly<Record<string, SavedDirectory>>;
}
