import type { MachineSpec, Network } from "@flotilla/cluster-spec";

/**
 * How a program takes part in the processes of a machine. A "member" is one of them. A "visitor" also sees only these, as on a host of
 * its own.
 */
export type View = "member" | "visitor";

/** Where machines run. */
export interface MachineHosts {
  /** Returns the start of a command line that runs a program inside of a machine. Without a view, it only has the machine's network and name. */
  enter(machine: MachineSpec, view?: View): string[];
  /** Identifies a machine's network namespace by the text that /proc/PID/ns/net links to; undefined if the machine has none. */
  network(machine: MachineSpec): string | undefined;
  /**
   * Returns the file of a machine's process namespace, which is created if it doesn't exist. Undefined if the machine's processes are in
   * the same namespace as this one.
   */
  processes(machine: MachineSpec): string | undefined;
}

export interface CardTo {
  /** The file of the network namespace. */
  network: string;
  device: string;
}

/** The hosts of all machines of a cluster, and the network that connects them. */
export interface Driver extends MachineHosts {
  /** Creates the hosts that don't exist yet and leaves the others untouched. */
  ensure(machines: readonly MachineSpec[], network: Network): Promise<void>;
  /** The address at which machines and pods reach the host. */
  hostAddress(network: Network): string;
  /** Says in whole sentences what containers can't do on these hosts, for whoever starts the cluster. */
  limits(): string[];
  /**
   * Leads packets from outside of the machines to services and pods by way of this machine: its kube-proxy answers for services,
   * and it knows the way to the pods of all nodes. The host connects to both, and flotillad asks the cluster's DNS.
   */
  routeThrough(machine: MachineSpec, network: Network): Promise<void>;
  /** Without a machine, the program runs in the network that connects the machines. */
  enter(machine: MachineSpec | undefined, view?: View): string[];
  /**
   * Returns the file of a machine's network namespace, for programs that `enter` runs. Without a machine, it is the namespace of the
   * network that connects the machines.
   */
  networkFile(machine: MachineSpec | undefined): string;
  /** Returns the network card by which packets from outside of the machines leave for this one. */
  cardTo(machine: MachineSpec): CardTo;
  /** Removes a machine's host. The files in the machine's folder stay. */
  remove(machine: MachineSpec): Promise<void>;
  /** Removes all hosts and the network between them. The files in the machines' folders stay. */
  destroy(): Promise<void>;
}
