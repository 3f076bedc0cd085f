// The cluster state that the dashboard shows, as a flat table. Each entry has a key such as
// "node/cp1" or "pod/default/web-1", whose first segment is its type. A table can be streamed as
// deltas, recorded, and rebuilt for any past time.
//
// Entries contain only what the dashboard always renders. Full Kubernetes objects are fetched on
// demand.
import type { FaultSpec } from "@flotilla/faults";

/** The types of entries, and the keys that each type has. */
export interface EntryTypes {
  /** "cluster/<name>": exactly one. */
  cluster: ClusterEntry;
  /** "node/<node>" */
  node: NodeEntry;
  /** "process/<node>/<component>", such as "process/cp1/kube-apiserver": a cluster component. */
  process: ProcessEntry;
  /** "member/<node>": an etcd member. */
  member: MemberEntry;
  /**
   * "leader/<component>", for "kube-scheduler" and "kube-controller-manager". The etcd leader is in
   * its MemberEntry.
   */
  leader: LeaderEntry;
  /** "traffic/<node>": request statistics of this node's API server. */
  traffic: TrafficEntry;
  /** "fault/<id>": an active fault. */
  fault: FaultEntry;
  /**
   * "pod/<namespace>/<name>", except for the components' static pods, which are listed as
   * processes, and for unlisted pods.
   */
  pod: PodEntry;
  /**
   * "unlisted/<node>", and "unlisted/" for unscheduled pods: the pods of a large cluster that are
   * only counted.
   */
  unlisted: UnlistedEntry;
  /** "workload/<namespace>/<kind>/<name>": a Deployment, StatefulSet, DaemonSet or Job. */
  workload: WorkloadEntry;
  /** "replicaset/<namespace>/<name>" */
  replicaset: ReplicaSetEntry;
  /** "service/<namespace>/<name>" */
  service: ServiceEntry;
  /** "connections/<namespace>/<name>": the traffic of a Service, while it has any. */
  connections: ConnectionsEntry;
  /** "calls/<namespace>/<name>": where a pod has connected to while the dashboard was open. */
  calls: CallsEntry;
  /** "ingress/<namespace>/<name>" */
  ingress: IngressEntry;
}
export type EntryType = keyof EntryTypes;
export type Entry = EntryTypes[EntryType];
export type Key<T extends EntryType = EntryType> = `${T}/${string}`;

export interface ClusterEntry {
  name: string;
  state: "running" | "starting" | "stopped";
  /** The API servers' address for users, "https://127.0.0.1:6443". */
  server: string;
  failover: "default" | "fast";
  /**
   * The host port of the reverse proxy for Services and Ingresses. Undefined while it is closed.
   */
  servicesPort?: number;
  /**
   * State that is stale because its source is unreachable. For example, while no API server
   * responds, the dashboard shows the last known pods with a warning.
   */
  unknown: ("objects" | "etcd")[];
  /** Set while the host has too little CPU for its processes, so that everything is late. */
  isOverloaded?: true;
  /**
   * Set during a drill. Frames then have no events and no faults, and requests for the past are
   * refused.
   */
  isLocked?: true;
}
export interface NodeEntry {
  role: "control-plane" | "worker";
  address: string;
  state: "running" | "paused" | "dead" | "stopped";
  /** The label topology.kubernetes.io/zone. */
  zone?: string;
  /** The pool of a hollow node. Other nodes have no pool. */
  pool?: string;
  /** The Node's Ready condition. It is undefined if there is no Node object yet. */
  ready?: boolean;
  /** `kubectl cordon` */
  unschedulable?: boolean;
  /** CPU usage in millicores and memory in bytes, as reported by the kubelet. */
  cpuMillicores?: number;
  memoryBytes?: number;
  /** The Node's `status.allocatable`. */
  allocatable?: { cpuMillicores: number; memoryBytes: number };
}
export interface ProcessEntry {
  /**
   * The state of the process. It is "unreachable" if the process is on another host that doesn't
   * respond.
   */
  state: "running" | "paused" | "exited" | "unreachable";
  pid: number;
  /**
   * The start time, in Unix milliseconds. It is undefined if the process has not been seen running
   * yet.
   */
  startedAt?: number;
  restarts: number;
}
export interface MemberEntry {
  /**
   * "unreachable" if the member doesn't respond. The other fields are then the last known values.
   */
  role: "leader" | "follower" | "candidate" | "learner" | "unreachable";
  /** The member's id in hexadecimal digits, as etcdctl prints it. */
  id: string;
  term: number;
  /**
   * Indices of Raft log entries: the last one that is written, committed and applied. applied <=
   * committed <= last.
   */
  last: number;
  committed: number;
  applied: number;
  /** The MVCC revision. */
  revision: number;
  dbBytes: number;
  /** Whether its Raft trace is collected, from which elections are replayed. */
  hasTrace?: boolean;
}
export interface LeaderEntry {
  node: string;
  /** How often the leader has changed, from the Lease object. */
  transitions: number;
}
export interface TrafficEntry {
  /** Requests of the last second. */
  reads: number;
  writes: number;
  errors: number;
  /** Watches that are open now. */
  watches: number;
}
export interface FaultEntry {
  /** The name that the kind of fault has in control.proto, such as "process" or "network". */
  kind: string;
  /** The affected nodes, processes or pods. */
  targets: Key[];
  /** Network faults: each affected direction between two nodes. "" stands for all others. */
  flows?: { from: string; to: string }[];
  /** The fault's name in the registry of faults, such as "partition". */
  action: string;
  /** The text to display for the fault, such as "delay 100ms". Defaults to `action`. */
  label?: string;
  /** What injects the same fault again. Faults of experiments may have none. */
  spec?: FaultSpec;
  since: number;
  /** How often it was seen to take effect. */
  hits: number;
}
export interface PodEntry {
  /** "": not scheduled yet */
  node: string;
  /**
   * The pod's status, as `kubectl get pods` prints it, such as "Running", "CrashLoopBackOff" or
   * "Terminating".
   */
  status: string;
  ready: boolean;
  restarts: number;
  /** The workload to which it belongs: "workload/default/Deployment/web". */
  owner?: Key<"workload">;
  replicaSet?: Key<"replicaset">;
  /** The pod's IP addresses, once it has any. */
  addresses?: string[];
  /** Why the scheduler has found no node: the message of the pod's condition PodScheduled. */
  unschedulable?: string;
  createdAt: number;
}
export type PodHealth = "ready" | "completed" | "waiting" | "leaving" | "broken";
export type UnlistedEntry = Partial<Record<PodHealth, number>>;

/** Transient statuses. An unready pod with any other status has a problem. */
const TRANSIENT = /^(Pending|ContainerCreating|PodInitializing|Init:\d|Running)/;

export function podHealth({ status, ready }: Pick<PodEntry, "status" | "ready">): PodHealth {
  if (status === "Terminating") return "leaving";
  if (status === "Completed") return "completed";
  if (ready) return "ready";
  return TRANSIENT.test(status) ? "waiting" : "broken";
}

export interface WorkloadEntry {
  desired: number;
  ready: number;
  updated: number;
}
export interface ReplicaSetEntry {
  desired: number;
  ready: number;
  /** The revision of the ReplicaSet in its Deployment, or 0 if it has none. */
  revision: number;
  owner?: Key<"workload">;
}
export interface ConnectionsEntry {
  /**
   * The new TCP connections and UDP flows per second that the kube-proxies forward, by the
   * endpoint's IP address.
   */
  perSecond: Record<string, number>;
}
export interface CallsEntry {
  /**
   * The state of each destination, by the IP address of a Service or pod. A destination is
   * "failing" if it didn't accept the last TCP connection, or one within the last few seconds.
   */
  destinations: Record<string, "working" | "failing">;
}
export interface ServiceEntry {
  type: string;
  address: string;
  /** The pods that currently receive its traffic. */
  endpoints: Key<"pod">[];
  /** The number of unlisted pods that receive its traffic too. */
  unlistedEndpoints?: number;
  /** The pods that it selects, but that receive no traffic because they aren't ready. */
  notReady?: Key<"pod">[];
  /** Whether the Service has a selector. If it has none, its endpoints aren't pods. */
  hasSelector?: boolean;
  /**
   * The hostnames that route to it on the cluster's `servicesPort`: "web.default.svc.localhost".
   */
  hosts?: string[];
}
export interface IngressEntry {
  /** The hostnames that route to the Ingress on the cluster's `servicesPort`. */
  hosts: string[];
}
