// What has happened to pods and connections. Times are on the monotonic clock, and are those at
// which the check has learned of a change.
import type { WorkloadRef } from "@flotilla/chaos-experiment";

/** `toMs` is Infinity while it lasts. */
export interface Period {
  fromMs: number;
  toMs: number;
}

export interface ContainerExit {
  container: string;
  exitCode: number;
  reason: string | undefined;
  /** According to the pod's status, which rounds it down to a second. */
  finishedMs: number;
  atMs: number;
}

export interface PodRecord {
  name: string;
  namespace: string;
  /** In the pod's own namespace. */
  owner: WorkloadRef | undefined;
  node: string | undefined;
  createdMs: number;
  /** While it was ready and not terminating. A container's restart begins a new period. */
  readyPeriods: Period[];
  exits: ContainerExit[];
  /** When the kubelet began to stop a container whose liveness probe had failed. */
  livenessKills: { container: string; atMs: number }[];
  termination?: {
    sinceMs: number;
    gracePeriodMs: number;
    /** When it was first seen without a listening TCP port. */
    portClosedMs?: number;
  };
}

/** A TCP connection to a pod, as the kernel of the first node on its path has tracked it. */
export interface ConnectionRecord {
  startMs: number;
  /** Undefined if it isn't a pod with its own address. */
  client: PodRecord | undefined;
  server: PodRecord;
  port: number;
  /** Whether kube-proxy has chosen the server. */
  isToService: boolean;
  /** False if the pod has refused it, or hasn't responded. */
  isAccepted: boolean;
  /** Either side may have reset it. */
  end: { atMs: number; how: "closedByClient" | "closedByServer" | "reset" } | undefined;
}
