// Cluster events. The dashboard draws them on its timeline and correlates them: a request, its etcd
// write, the pod that was scheduled as a result, and so on.
//
// Events contain structured data rather than sentences, so that they can be localized.
import type { Key } from "./entries.ts";

interface Timestamped {
  /**
   * Unix milliseconds, accurate to 10 ms: all sources share the host's clock. Some events are
   * reported late, so a frame may contain events older than the events of the previous frame.
   */
  at: number;
}
/** The timeline's rows, from top to bottom, and the events in each. */
export interface EventRows {
  faults: FaultStarted | FaultEnded | Acted;
  processes: ProcessStarted | ProcessExited | NodeChanged;
  elections: RoleChanged | LeaderChanged;
  requests: RequestServed;
  pods:
    | ReplicaSetChanged
    | PodCreated
    | PodScheduled
    | ImagePulled
    | ContainerStarted
    | ContainerExited
    | PodReadiness
    | PodDeleted;
  endpoints: EndpointsChanged;
  probes: ProbeResult;
  reports: EventReported;
  /** The events from which elections are replayed. They aren't drawn on the timeline. */
  raft: RaftTraced;
}
export type EventRow = keyof EventRows;
export type ClusterEvent = EventRows[EventRow];

/** The row of each type of event. */
export const ROW_OF = {
  "fault-started": "faults",
  "fault-ended": "faults",
  acted: "faults",
  "process-started": "processes",
  "process-exited": "processes",
  "node-changed": "processes",
  "role-changed": "elections",
  "leader-changed": "elections",
  request: "requests",
  "replicaset-created": "pods",
  "replicaset-scaled": "pods",
  "pod-created": "pods",
  "pod-scheduled": "pods",
  "image-pulled": "pods",
  "container-started": "pods",
  "container-exited": "pods",
  "pod-ready": "pods",
  "pod-not-ready": "pods",
  "pod-deleted": "pods",
  "endpoints-changed": "endpoints",
  probe: "probes",
  reported: "reports",
  "raft-traced": "raft",
} as const satisfies Record<ClusterEvent["type"], EventRow>;

export interface FaultStarted extends Timestamped {
  type: "fault-started";
  fault: Key<"fault">;
  /** The fault's name in the registry of faults, as in `FaultEntry`. */
  action: string;
  label?: string;
  targets: Key[];
}
export interface FaultEnded extends Timestamped {
  type: "fault-ended";
  fault: Key<"fault">;
}
/** A user killed, paused, resumed or restarted a target, from the dashboard or the CLI. */
export interface Acted extends Timestamped {
  type: "acted";
  action: "kill" | "pause" | "resume" | "restart";
  targets: Key[];
}
export interface ProcessStarted extends Timestamped {
  type: "process-started";
  process: Key<"process">;
  pid: number;
}
export interface ProcessExited extends Timestamped {
  type: "process-exited";
  process: Key<"process">;
  pid: number;
}
export interface NodeChanged extends Timestamped {
  type: "node-changed";
  node: Key<"node">;
  state: "running" | "paused" | "dead" | "stopped" | "ready" | "not-ready";
}
/** An etcd member changed its Raft role. */
export interface RoleChanged extends Timestamped {
  type: "role-changed";
  member: Key<"member">;
  role: string;
  term: number;
}
/** New records of an etcd member's Raft trace. `at` is when the last one was made. */
export interface RaftTraced extends Timestamped {
  type: "raft-traced";
  member: Key<"member">;
  /** The names of the voting members. */
  voters: string[];
  records: RaftRecord[];
}
/**
 * Something that happened to a member during an election, and its state afterward. member.proto
 * documents the fields.
 */
export interface RaftRecord {
  sequence: number;
  atMs: number;
  kind: string;
  role: string;
  term: number;
  vote: string;
  leader: string;
  last: number;
  committed: number;
  logTerms: number[];
  elapsedMs: number;
  timeoutMs: number;
  expiredMs: number;
  peer: string;
  message?: RaftMessage | undefined;
}
export interface RaftMessage {
  type: string;
  term: number;
  index: number;
  entries: number;
  rejected: boolean;
}
/** Another replica of the scheduler or controller manager became the leader. */
export interface LeaderChanged extends Timestamped {
  type: "leader-changed";
  component: string;
  node: string;
}
/**
 * An API server served a mutating request. `at` is when the response was complete. Requests from
 * cluster components are omitted.
 */
export interface RequestServed extends Timestamped {
  type: "request";
  /** The audit ID, which the client also finds in the header Audit-Id. */
  id: string;
  /** The API server's node. */
  node: string;
  user: string;
  /** "kubectl", "helm" … from the header User-Agent. */
  client: string;
  verb: string;
  resource: string;
  namespace?: string;
  name?: string;
  code: number;
  durationMs: number;
}
export interface ReplicaSetChanged extends Timestamped {
  type: "replicaset-created" | "replicaset-scaled";
  replicaSet: Key<"replicaset">;
  desired: number;
  owner?: Key<"workload">;
}
export interface PodCreated extends Timestamped {
  type: "pod-created";
  pod: Key<"pod">;
  /** The workload to which it belongs. */
  owner?: Key<"workload">;
}
export interface PodScheduled extends Timestamped {
  type: "pod-scheduled";
  pod: Key<"pod">;
  node: string;
}
/** Reports that an image was pulled, or was there already. */
export interface ImagePulled extends Timestamped {
  type: "image-pulled";
  pod: Key<"pod">;
  message: string;
}
export interface ContainerStarted extends Timestamped {
  type: "container-started";
  pod: Key<"pod">;
  container: string;
}
export interface ContainerExited extends Timestamped {
  type: "container-exited";
  pod: Key<"pod">;
  container: string;
  exitCode: number;
  reason: string;
}
export interface PodReadiness extends Timestamped {
  type: "pod-ready" | "pod-not-ready";
  pod: Key<"pod">;
}
export interface PodDeleted extends Timestamped {
  type: "pod-deleted";
  pod: Key<"pod">;
}
export interface EndpointsChanged extends Timestamped {
  type: "endpoints-changed";
  service: Key<"service">;
  added: Key<"pod">[];
  removed: Key<"pod">[];
}
/**
 * The result of a flotillad probe, reported only when it changes. The "api" probe reads objects,
 * and the "writes" probe writes one. For "writes", the time of `ok: false` is the start of the
 * first failed write, and the time of `ok: true` is the next success.
 */
export interface ProbeResult extends Timestamped {
  type: "probe";
  probe: string;
  ok: boolean;
}
/** A Warning event of Kubernetes, such as FailedScheduling. */
export interface EventReported extends Timestamped {
  type: "reported";
  object: Key | string;
  reason: string;
  message: string;
}
