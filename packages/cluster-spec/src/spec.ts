import type { ComponentFlags } from "./flags.ts";
import { addressesOf, addressIn, DEFAULT_NETWORK, type Network } from "./network.ts";

/** The container runtimes that a cluster can have. */
export type Runtime = "docker" | "process" | "containerd";

export type GrpcTransport = "builtin" | "grpc-js";

/** Describes a cluster. The first `flotilla up` creates it, later ones may change it, and it is stored in `<state>/cluster.json`. */
export interface ClusterSpec {
  name: string;
  /** Control planes first; workers in the order in which they joined. */
  machines: MachineSpec[];
  /** Runs pods that name no RuntimeClass. The control plane's own components are always plain processes. */
  runtime: Runtime;
  failover: "default" | "fast";
  /** What carries the gRPC calls of etcd and flotilla.api.v1. By default "builtin". */
  grpcTransport?: GrpcTransport;
  /** Port of 127.0.0.1 on which the host reaches the API servers. */
  apiPort: number;
  /** Port of 127.0.0.1 that leads to all Services and Ingresses. Undefined until one was found to be free. */
  servicesPort?: number;
  /** Address under which machines reach the load balancer of the API servers. */
  loadBalancer: string;
  dockerEndpoint: string;
  network: Network;
  /** The user's flags for components. They take precedence over the flags that the cluster itself sets. */
  flags: ComponentFlags;
  /** Undefined if the cluster has our own store. */
  etcd?: UpstreamEtcd;
  /** The pretended cloud whose instances are the machines. Undefined if there is none. */
  cloud?: CloudSpec;
  /** Set if the cluster runs no pods itself, and distributes its objects to the clusters that have joined it. */
  federation?: true;
  /** Set if each machine is a host of its own, which `flotilla init` or `flotilla join` has made a node. */
  onHosts?: {
    /** The address (host:port) that stays when control planes come and go. Empty: there is none, so no further one can join. */
    controlPlaneEndpoint: string;
    /** Whether packets between the pods of different hosts are encrypted. */
    encryptPodNetwork?: boolean;
  };
}

/** Upstream's etcd, which runs in place of our own store. */
export interface UpstreamEtcd {
  /** Path of the program on this machine. */
  program: string;
  version: string;
}

export interface CloudSpec {
  region: string;
  zones: string[];
  /** Groups of instances that an autoscaler can change, as the cloud's flag has them: "pool=0:5:small". */
  nodeGroups: string[];
}

export type Role = "control-plane" | "worker";

export interface MachineSpec {
  name: string;
  role: Role;
  /** Its IPv4 address between the machines. `addressesOf` returns those that its node has in the cluster. */
  address: string;
  /** Labels that the kubelet registers its node with, in addition to the label for the role. */
  labels?: Record<string, string>;
  /** Taints of the form key=value:Effect, in place of the taints that the role brings. */
  taints?: string[];
  /** Folders and files of the host. The keys are the paths under which pods on this machine see them. */
  mounts?: Record<string, string>;
  ports?: PortMapping[];
  /** Set if the cloud has made this machine. Then only the cloud removes it, and `flotilla up --workers` doesn't count it. */
  madeByCloud?: true;
  /** Flags for this machine's kubelet only. They take precedence over `ClusterSpec.flags.kubelet`. */
  kubeletFlags?: Record<string, string>;
}

/** Forwards a port of the host to a port of a machine. */
export interface PortMapping {
  hostPort: number;
  listenAddress: string;
  machinePort: number;
}

export class SpecError extends Error {
  override name = "SpecError";
}

const CONTROL_PLANES_MAX = 7;
/** Workers have the addresses .21 to .199 of the machine subnet. */
const WORKERS_MAX = 179;

/** @throws SpecError that names the wrong flag and the values it allows */
export function validateSpec(spec: ClusterSpec): void {
  if (!/^[a-z0-9]([-a-z0-9]{0,30}[a-z0-9])?$/.test(spec.name)) {
    throw new SpecError(
      `--name "${spec.name}": use up to 32 lower-case letters, digits and "-", beginning and ending with a letter or digit`,
    );
  }
  checkCounts(controlPlanesOf(spec).length, workersOf(spec).length);
}

/** @throws SpecError */
export function checkCounts(controlPlanes: number, workers: number): void {
  if (!Number.isInteger(controlPlanes) || controlPlanes < 1 || controlPlanes > CONTROL_PLANES_MAX) {
    throw new SpecError(`--control-planes ${controlPlanes}: use 1 to ${CONTROL_PLANES_MAX}; an odd number is best for quorum`);
  }
  if (!Number.isInteger(workers) || workers < 0 || workers > WORKERS_MAX) {
    throw new SpecError(`--workers ${workers}: use 0 to ${WORKERS_MAX}`);
  }
}

export const DNS_DOMAIN = "cluster.local";

export const apiServiceAddress = (spec: ClusterSpec): string => addressIn(spec.network.serviceSubnet, 1);
export const dnsAddress = (spec: ClusterSpec): string => addressIn(spec.network.serviceSubnet, 10);

/** The address at which Kubernetes shows a machine. */
export const nodeAddress = (spec: ClusterSpec, machine: MachineSpec): string => addressesOf(spec.network, machine.address)[0]!;

const FIRST: Record<Role, { prefix: string; octet: number }> = {
  "control-plane": { prefix: "cp", octet: 11 },
  worker: { prefix: "worker", octet: 21 },
};

/** Adds a machine. It gets the first free address of the others' subnet and, unless `more` names it, the first free name. */
export function withMachine(machines: readonly MachineSpec[], role: Role, more: Partial<MachineSpec> = {}): MachineSpec[] {
  const { prefix, octet } = FIRST[role];
  const subnet = subnetOf(machines.find(({ address }) => address)?.address ?? DEFAULT_NETWORK.machineSubnet);
  const taken = new Set(machines.flatMap((machine) => [machine.name, machine.address]));
  const free = (make: (n: number) => string, first: number): string => {
    let n = first;
    while (taken.has(make(n))) n++;
    return make(n);
  };
  const name = more.name ?? free((n) => `${prefix}${n}`, 1);
  return [...machines, { ...more, name, role, address: free((n) => `${subnet}${n}`, octet) }];
}

/** The part that all addresses of a /24 share: "172.30.0." */
const subnetOf = (address: string): string => address.slice(0, address.lastIndexOf(".") + 1);

/** Moves machines to another subnet. They keep the last parts of their addresses. */
export const inSubnet = (machines: readonly MachineSpec[], subnet: string): MachineSpec[] =>
  machines.map((machine) => ({ ...machine, address: subnetOf(subnet) + machine.address.slice(subnetOf(machine.address).length) }));

/** Machines without settings of their own, named cp1, cp2 … and worker1, worker2 … @throws SpecError */
export function plainMachines(controlPlanes: number, workers: number): MachineSpec[] {
  checkCounts(controlPlanes, workers);
  const roles: Role[] = [...Array<Role>(controlPlanes).fill("control-plane"), ...Array<Role>(workers).fill("worker")];
  return roles.reduce<MachineSpec[]>((machines, role) => withMachine(machines, role), []);
}

export const machinesOf = (spec: ClusterSpec): MachineSpec[] => spec.machines;
export const controlPlanesOf = (spec: Pick<ClusterSpec, "machines">): MachineSpec[] =>
  spec.machines.filter(({ role }) => role === "control-plane");
export const workersOf = (spec: ClusterSpec): MachineSpec[] => spec.machines.filter(({ role }) => role === "worker");

/** Counts the machines, for people: "3 control plane nodes and 1 worker (process runtime)". */
export function describeSpec(spec: ClusterSpec): string {
  const count = (n: number, what: string) => `${n} ${what}${n === 1 ? "" : "s"}`;
  const [planes, workers] = [controlPlanesOf(spec).length, workersOf(spec).length];
  return `${count(planes, "control plane node")} and ${count(workers, "worker")} (${spec.runtime} runtime)`;
}

/** The format of `cluster.json` before machines had settings of their own: it only counted them. */
interface OldSpec extends Omit<ClusterSpec, "machines" | "network" | "flags"> {
  controlPlanes: number;
  workers: number;
}

/** Reads a spec from the state folder and converts it if an older version wrote it. */
export function readSpec(stored: ClusterSpec | OldSpec): ClusterSpec {
  if ("machines" in stored)
    return stored.network.machineSubnet ? stored : { ...stored, network: { ...DEFAULT_NETWORK, ...stored.network } };
  const { controlPlanes, workers, ...rest } = stored;
  return { ...rest, machines: plainMachines(controlPlanes, workers), network: DEFAULT_NETWORK, flags: {} };
}
