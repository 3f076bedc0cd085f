import type { JsonSchema } from "../custom/structural.ts";
import type {
  Namespace,
  Pod,
  ReplicaSet,
  ReplicationController,
  Service,
  StatefulSet,
} from "../index.ts";
import type { NodeInfo } from "./node-info.ts";
import type { Reservation } from "./reservation.ts";
import type { PodAmounts } from "./resources.ts";
import type { Snapshot } from "./snapshot.ts";
import type { VolumeCatalog } from "./volume-catalog.ts";

/** Changes in the cluster after which a rejected pod may fit. */
export type ClusterEvent =
  | "node-added"
  | "node-changed"
  | "node-removed"
  | "pod-added"
  | "pod-changed"
  | "pod-removed"
  | "service-changed"
  | "volumes-changed"
  | "claims-changed"
  | "device-classes-changed";

/** Gives plugins access to objects other than nodes and pods. */
export interface Listers {
  services(namespace: string): Service[];
  replicaSet(namespace: string, name: string): ReplicaSet | undefined;
  statefulSet(namespace: string, name: string): StatefulSet | undefined;
  replicationController(namespace: string, name: string): ReplicationController | undefined;
  namespace(name: string): Namespace | undefined;
  volumes: VolumeCatalog;
}

/** The input of one scheduling cycle. It doesn't change while the plugins run. */
export interface Cycle<L extends Listers = Listers> {
  pod: Pod;
  amounts: PodAmounts;
  snapshot: Snapshot;
  listers: L;
}

export interface Rejection {
  /** Reasons worded exactly as upstream's, since they are counted and shown to users. */
  reasons: string[];
  /** True if removing pods from the node would not help, so that preemption can skip it. */
  unresolvable: boolean;
}

/**
 * Thrown by a filter if the pod's request itself is invalid, such as a broken expression. The pod
 * then isn't scheduled on any node, even a feasible one, because that would hide the error. It is
 * retried later.
 */
export class FilterError extends Error {}

/** A plugin's extension points for one pod's scheduling cycle. All are optional. */
export interface Instance {
  /** Set if the pod cannot run on any node, with the reason. */
  preFilterRejection?: string;
  /**
   * Set if the pod can only run on nodes with these names. The others are rejected before any
   * filter sees them.
   */
  nodeNames?: ReadonlySet<string> | undefined;
  /**
   * Returns why the pod can't run on the node, or undefined if it can.
   * @throws FilterError
   */
  filter?(node: NodeInfo): Rejection | undefined;
  /**
   * Called when no node is feasible, before preemption. It may release something that blocks the
   * pod, and then resolves to a message for users. Returns undefined if there is nothing to do.
   */
  postFilter?(): Promise<string> | undefined;
  /**
   * Called once before `score` with all nodes that will be scored. It isn't called if at most one
   * node fits.
   */
  beforeScores?(feasible: readonly NodeInfo[]): void;
  /**
   * Returns any finite number. If that is not in the range 0 to 100, `normalize` must convert the
   * scores of all nodes to it.
   */
  score?(node: NodeInfo): number;
  /** Returns the final scores. Both arguments and the result are in the same order. */
  normalize?(scores: readonly number[], nodes: readonly NodeInfo[]): readonly number[];
  /**
   * Called when the node has been chosen. Reserves what the pod needs there, so that the next
   * decision takes it into account.
   */
  reserve?(node: NodeInfo): Reservation | undefined;
}

type Begin<L extends Listers> = (cycle: Cycle<L>) => Instance;

/**
 * The interface of all plugins. Their order and weights are in the scheduler's plugins/index.ts.
 */
export interface Plugin<L extends Listers = Listers> {
  name: string;
  /** Events that requeue a pod rejected by this plugin. */
  retryOn: readonly ClusterEvent[];
  begin: Begin<L>;
  /**
   * Arguments that `pluginConfig` can set. They are validated against the schema and then passed to
   * `apply`.
   */
  // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
  settings?: { schema: JsonSchema; apply(args: any): Begin<L> };
}

export const MAX_SCORE = 100;

/** Rejects a node for a reason that preempting other pods might remove. */
export const reject = (reason: string): Rejection => ({ reasons: [reason], unresolvable: false });

/** Rejects a node for a reason that preempting other pods cannot remove. */
export const rejectUnresolvable = (reason: string): Rejection => ({
  reasons: [reason],
  unresolvable: true,
});

/** Scales the scores so that the highest becomes 100. */
export function normalizeByMax(scores: readonly number[]): readonly number[] {
  const max = Math.max(0, ...scores);
  return scores.map((score) => (max === 0 ? 0 : Math.floor((score * MAX_SCORE) / max)));
}
