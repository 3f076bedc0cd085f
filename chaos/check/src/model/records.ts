// What has happened to pods and connections. Times are on the monotonic clock, and are those at
// which the check has learned of a change.
import type { Owner } from "./application.ts";

/** A span of time. `toMs` is Infinity until it ends. */
export interface Period {
  fromMs: number;
  toMs: number;
}

export interface ContainerExit {
  container: string;
  exitCode: number;
  reason: string | undefined;
  /** When the container exited, according to the pod's status, which rounds down to a second. */
  finishedMs: number;
  atMs: number;
  /** The line of its log that most likely says why. Only some exits have one. */
  logLine?: string | undefined;
}

/** Why a pod can't start, with the message of the scheduler or the attach-detach controller. */
export interface Obstacle {
  reason: "Unschedulable" | "MultiAttach";
  message: string;
}

export interface PodRecord {
  name: string;
  namespace: string;
  /** The workload that owns the pod, with the pod's actual namespace. */
  owner: Owner | undefined;
  node: string | undefined;
  createdMs: number;
  /**
   * The periods in which the pod was ready and not terminating. A container's restart begins a new
   * one.
   */
  readyPeriods: Period[];
  /** What has kept the pod from starting, until it has started. */
  obstacle?: Obstacle | undefined;
  exits: ContainerExit[];
  /** When the kubelet began to stop a container whose liveness probe had failed. */
  livenessKills: { container: string; atMs: number }[];
  /** Whether the liveness probe that led to the first of those kills got no response in time. */
  hasLivenessTimedOut?: boolean;
  /** The kubelet's message about the last failure of a readiness probe. */
  readinessFailure?: string;
  termination?: {
    sinceMs: number;
    gracePeriodMs: number;
    /** Whether a preStop hook has failed, after which the kubelet sends SIGTERM at once. */
    hasHookFailed?: boolean;
    /** When the pod was first seen without a listening TCP port. */
    portClosedMs?: number;
    /** When the pod's object was removed. */
    goneMs?: number;
  };
}

/** A TCP connection to a pod, as the kernel of the first node on its path has tracked it. */
export interface ConnectionRecord {
  startMs: number;
  /** The pod that connected, or undefined if the client isn't a pod with its own address. */
  client: PodRecord | undefined;
  server: PodRecord;
  port: number;
  /** Whether kube-proxy has chosen the server. */
  isToService: boolean;
  /** Whether the server accepted the connection, instead of refusing it or not responding. */
  isAccepted: boolean;
  /** When and how the connection ended. A reset may have come from either side. */
  end: { atMs: number; how: "closedByClient" | "closedByServer" | "reset" } | undefined;
}

/** The ID of a request whose work the application has acknowledged. */
export type Job = string;

/** What has become of the jobs of a run. */
export interface WorkRecord {
  /** The number of jobs. */
  acknowledged: number;
  lost: Job[];
  duplicated: Job[];
  /** How long no job had been done when the others counted as lost. */
  timeoutMs: number;
  /** Why nothing is known about some jobs, if that is so. */
  problem?: string;
}
