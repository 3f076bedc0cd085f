import type {
  Action,
  Catalog,
  CheckResult,
  Draw,
  Exam,
  Inventory,
  NodeNames,
  Variables,
} from "@flotilla/exercises/drills";
import type { ProcessId } from "@flotilla/process/proc.ts";
import type { LabEnvironment, Scripts } from "../../labs/core.ts";

/** The inputs from which a drill can be generated again. */
export interface Selection {
  draw: Draw;
  causes: string[];
  /** Whether the user has named the causes, rather than the seed. */
  isChosen: boolean;
  exam?: Exam;
}

/** The data that is needed to return the cluster to its state before a drill. */
export interface Before {
  inventory: Inventory;
  /** The namespace of the learner's context, by kubeconfig. */
  namespaces: Record<string, string>;
  /**
   * The snapshot from before the drill, unless the cluster couldn't be saved. The UID is as
   * `readClusterUid` returns it.
   */
  snapshot?: { name: string; clusterUid: string };
}

/**
 * A cluster's drill, from the first change of the cluster until its teardown. It is JSON. The
 * journal is the authority on the learner's progress, and `phase` follows it. An interrupted setup
 * stays "preparing", and can be reset or stopped.
 */
export type ActiveDrill = Selection & { nodes: NodeNames; before: Before } & (
    | { phase: "preparing"; by: ProcessId; journal?: string }
    /**
     * The drill is in progress. `healthy` is the inventory just before the causes were injected.
     */
    | { phase: "open"; journal: string; healthy: Inventory; lastCheck: CheckResult[] }
    | { phase: "finished"; journal: string; lastCheck: CheckResult[]; actions: Action[] }
  );

export interface Snapshots {
  /** Returns whether this kind of cluster can have snapshots. A save may still be refused. */
  areSupported(): Promise<boolean>;
  save(): Promise<{ name: string } | { refusal: string }>;
  /**
   * Restores a snapshot. Unless `discard` is set, it first saves the cluster as an undo snapshot,
   * and deletes those that have expired.
   * @throws ConsentError if the cluster can't be saved
   */
  restore(name: string, discard: boolean, listener: UndoListener): Promise<void>;
  remove(name: string): Promise<void>;
}

/** Gets the names of the undo snapshots that a restore saves and deletes. */
export interface UndoListener {
  onSaved(name: string): void;
  onExpired(name: string): void;
}

/**
 * Everything that drills need from a real cluster (`host/environment.ts`) or from the playground.
 */
export interface DrillEnvironment {
  /** Labs and drills share the cluster, its lock, and the learner's journals. */
  readonly lab: LabEnvironment;
  readonly catalog: Catalog;
  scripts(namespace: string, variables: Variables, manifests?: Catalog["manifests"]): Scripts;
  active(): ActiveDrill | undefined;
  setActive(drill: ActiveDrill | undefined): void;
  /** Returns what users have done to the cluster since then. */
  actions(sinceMs: number): Promise<Action[]>;
  /** The command that runs the CLI for this cluster. */
  readonly program?: string;
  readonly snapshots: Snapshots | undefined;
  /** Whether each node has a disk of its own. */
  readonly nodeDisks?: boolean;
}

/**
 * Returns whether `flotilla why` and the timeline are locked, because they would give the causes
 * away.
 */
export const locks = (active: ActiveDrill | undefined): boolean =>
  active !== undefined && active.phase !== "finished";

export const isLocked = (env: Pick<DrillEnvironment, "active">): boolean => locks(env.active());
