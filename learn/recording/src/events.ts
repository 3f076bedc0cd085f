// What happened in the cluster, and when. The page draws events on its time axis, and correlates them: a request, the write in the
// store, the pod that was scheduled because of it, and so on.
//
// Events contain facts and no sentences, so that the page can show them in every language.
import type { Key } from "./entries.ts";

interface Happened {
  /**
   * Unix milliseconds, good to 10 ms: all sources run on one machine and therefore have the same clock. Some events become known
   * late, so a frame may contain events that are older than those of the frame before.
   */
  at: number;
}
/** The rows of the time axis, from top to bottom, and the events in each of them. */
export interface EventRows {
  faults: FaultStarted | FaultEnded | Acted;
  processes: ProcessStarted | ProcessExited | MachineChanged;
  elections: RoleChanged | LeaderChanged;
  requests: RequestServed;
  pods: PodCreated | PodScheduled | ImagePulled | ContainerStarted | ContainerExited | PodReadiness | PodDeleted;
  endpoints: EndpointsChanged;
  probes: ProbeResult;
  reports: EventReported;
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
  "machine-changed": "processes",
  "role-changed": "elections",
  "leader-changed": "elections",
  request: "requests",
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
} as const satisfies Record<ClusterEvent["type"], EventRow>;

export interface FaultStarted extends Happened {
  type: "fault-started";
  fault: Key<"fault">;
  action: string;
  targets: Key[];
}
export interface FaultEnded extends Happened {
  type: "fault-ended";
  fault: Key<"fault">;
}
/** Somebody killed, paused, resumed or restarted something, by the page or by `flotilla kill` and its like. */
export interface Acted extends Happened {
  type: "acted";
  action: "kill" | "pause" | "resume" | "restart";
  targets: Key[];
}
export interface ProcessStarted extends Happened {
  type: "process-started";
  process: Key<"process">;
  pid: number;
}
export interface ProcessExited extends Happened {
  type: "process-exited";
  process: Key<"process">;
  pid: number;
}
export interface MachineChanged extends Happened {
  type: "machine-changed";
  machine: Key<"machine">;
  state: "running" | "paused" | "dead" | "stopped" | "ready" | "not-ready";
}
/** A member of the store changed its role in Raft. */
export interface RoleChanged extends Happened {
  type: "role-changed";
  member: Key<"member">;
  role: string;
  term: number;
}
/** Another replica of the scheduler or the controller manager leads now. */
export interface LeaderChanged extends Happened {
  type: "leader-changed";
  component: string;
  machine: string;
}
/** An API server answered a request that writes. `at` is when the answer was complete. Requests of the cluster's own parts are left out. */
export interface RequestServed extends Happened {
  type: "request";
  /** The audit ID, which the client also finds in the header Audit-Id. */
  id: string;
  /** Whose API server it was. */
  machine: string;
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
export interface PodCreated extends Happened {
  type: "pod-created";
  pod: Key<"pod">;
  /** The workload to which it belongs. */
  owner?: Key<"workload">;
}
export interface PodScheduled extends Happened {
  type: "pod-scheduled";
  pod: Key<"pod">;
  machine: string;
}
/** The image was pulled, or was there already. */
export interface ImagePulled extends Happened {
  type: "image-pulled";
  pod: Key<"pod">;
  message: string;
}
export interface ContainerStarted extends Happened {
  type: "container-started";
  pod: Key<"pod">;
  container: string;
}
export interface ContainerExited extends Happened {
  type: "container-exited";
  pod: Key<"pod">;
  container: string;
  exitCode: number;
  reason: string;
}
export interface PodReadiness extends Happened {
  type: "pod-ready" | "pod-not-ready";
  pod: Key<"pod">;
}
export interface PodDeleted extends Happened {
  type: "pod-deleted";
  pod: Key<"pod">;
}
export interface EndpointsChanged extends Happened {
  type: "endpoints-changed";
  service: Key<"service">;
  added: Key<"pod">[];
  removed: Key<"pod">[];
}
/**
 * The result of a check by flotillad, which is only reported when it changes. The check "api" reads objects, and the check "writes"
 * writes one. For "writes", the time of `ok: false` is when the first failed write began, and that of `ok: true` is when the next
 * write succeeded.
 */
export interface ProbeResult extends Happened {
  type: "probe";
  probe: string;
  ok: boolean;
}
/** A Warning event of Kubernetes, such as FailedScheduling. */
export interface EventReported extends Happened {
  type: "reported";
  object: Key | string;
  reason: string;
  message: string;
}
