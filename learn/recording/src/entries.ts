// What the live page shows of a cluster at one moment, as a flat table. Each entry has a key such as "machine/cp1" or
// "pod/default/web-1", whose first part is its type. A table can be sent as changes, recorded, and put together again for
// any moment of the past.
//
// Entries only contain what the page draws all the time. Whole Kubernetes objects are read one by one when somebody looks at them.

/** The types of entries, and the keys that each type has. */
export interface EntryTypes {
  /** "cluster/<name>": exactly one. */
  cluster: ClusterEntry;
  /** "machine/<machine>" */
  machine: MachineEntry;
  /** "process/<machine>/<component>", such as "process/cp1/kube-apiserver": a part of the cluster itself. */
  process: ProcessEntry;
  /** "member/<machine>": a member of the store. */
  member: MemberEntry;
  /** "leader/<component>", for "kube-scheduler" and "kube-controller-manager". The store's leader is in its MemberEntry. */
  leader: LeaderEntry;
  /** "traffic/<machine>": what the API server of this machine does. */
  traffic: TrafficEntry;
  /** "fault/<id>": a fault that lasts now. */
  fault: FaultEntry;
  /** "pod/<namespace>/<name>", except for the static pods of the cluster's own parts, which are processes. */
  pod: PodEntry;
  /** "workload/<namespace>/<kind>/<name>": a Deployment, StatefulSet, DaemonSet or Job. */
  workload: WorkloadEntry;
  /** "service/<namespace>/<name>" */
  service: ServiceEntry;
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
  /** The port of this machine that leads to all Services and Ingresses. Undefined while it is closed. */
  servicesPort?: number;
  /**
   * What can't be known just now, because the part that would tell doesn't answer. For example, the page keeps the last known
   * pods while no API server answers, and says so.
   */
  unknown: ("objects" | "store")[];
}
export interface MachineEntry {
  role: "control-plane" | "worker";
  address: string;
  state: "running" | "paused" | "dead" | "stopped";
  /** The condition Ready of its Node. Undefined: there is no Node object yet. */
  ready?: boolean;
  /** `kubectl cordon` */
  unschedulable?: boolean;
  /** Processor time in thousandths of a core, and memory in bytes, as the kubelet reports them. */
  cpuMillicores?: number;
  memoryBytes?: number;
}
export interface ProcessEntry {
  /** "unreachable" if it is on another host and silent, so that nobody knows whether it runs. */
  state: "running" | "paused" | "exited" | "unreachable";
  pid: number;
  /** Unix milliseconds */
  startedAt?: number;
  restarts: number;
}
export interface MemberEntry {
  /** "unreachable" if the member doesn't answer. The other fields are then the last known ones. */
  role: "leader" | "follower" | "candidate" | "learner" | "unreachable";
  /** The member's id in hexadecimal digits, as etcdctl prints it. */
  id: string;
  term: number;
  /** Indices of Raft log entries: the last one that is written, committed and applied. applied <= committed <= last. */
  last: number;
  committed: number;
  applied: number;
  /** The revision of the store's data. */
  revision: number;
  dbBytes: number;
}
export interface LeaderEntry {
  machine: string;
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
  /** The machines, processes or pods that it breaks. */
  targets: Key[];
  /** Network faults: each direction between two machines that is broken. "" stands for everything else. */
  flows?: { from: string; to: string }[];
  /** What it does, in the terms of the command line: "pause", "cut", "loss 20%", "delay 100ms". */
  action: string;
  since: number;
  /** How often it was seen to take effect. */
  struck: number;
}
export interface PodEntry {
  /** "": not scheduled yet */
  machine: string;
  /** As `kubectl get pods` prints it in the column STATUS: "Running", "CrashLoopBackOff", "Terminating" … */
  status: string;
  ready: boolean;
  restarts: number;
  /** The workload to which it belongs: "workload/default/Deployment/web". */
  owner?: Key<"workload">;
  createdAt: number;
}
export interface WorkloadEntry {
  desired: number;
  ready: number;
  updated: number;
}
export interface ServiceEntry {
  type: string;
  address: string;
  /** Pods that get its requests now. */
  endpoints: Key<"pod">[];
  /** The hosts under which browsers find it at the cluster's `servicesPort`: "web.default.svc.localhost". */
  hosts?: string[];
}
export interface IngressEntry {
  /** As in a ServiceEntry. */
  hosts: string[];
}
