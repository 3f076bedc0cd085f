import type { ProcessId } from "@flotilla/process/proc.ts";
import type { NodeDevices } from "./devices.ts";

/** The network interface that connects a node to the others. */
export interface Link {
  device: string;
  macAddress: string;
}

/**
 * What the agent must do differently under each driver. Everything else is the same on all nodes.
 */
export interface Sandbox {
  /**
   * Whether everything in the sandbox is the node's. Only then can the agent switch its power and
   * change its mounts.
   */
  readonly isDedicated: boolean;
  /** The devices that the node can open. Undefined on a host, where all of them are its own. */
  readonly devices?: NodeDevices;
  /** Prepares the sandbox for the node's services. It runs each time the node is powered on. */
  setUp(): Promise<void>;
  /** Releases the node's mounts. It runs when the node is off, and its processes have exited. */
  tearDown(): Promise<void>;
  /** Returns the node's process 1. Undefined while the node is off, and on a host. */
  init(): ProcessId | undefined;
  /** Whether the agent is outside the node's PID namespace, in which `init` runs. */
  readonly hasPidNamespace: boolean;
  /**
   * Returns the command prefix that runs a process on the node. With `hasPidNamespace`, it is a
   * child of nsenter(1), which gets these flags.
   * @throws Error if the node is off
   */
  enter(flags?: readonly string[]): string[];
  /**
   * Returns the interface to the node network, or undefined while there is none. A host never has
   * one, because it routes to the others.
   */
  link(): Link | undefined;
  /**
   * Connects the node, or disconnects it so that nothing it sends arrives and nothing answers for
   * it.
   */
  setLink(state: "up" | "down"): Promise<void>;
  /**
   * Returns whether a process belongs to the sandbox itself, and keeps running while the node is
   * off.
   */
  owns(process: ProcessId): boolean;
  close(): void;
}
