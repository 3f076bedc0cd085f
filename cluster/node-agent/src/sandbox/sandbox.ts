import type { ProcessId } from "@flotilla/process/proc.ts";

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
  /** Prepares the sandbox for the node's services. It runs each time the node is powered on. */
  setUp(): Promise<void>;
  /**
   * Returns undefined while the node isn't attached to the node network. A host never is: it routes
   * to the others.
   */
  link(): Link | undefined;
  /**
   * Connects the node, or disconnects it so that nothing it sends arrives and nothing answers for
   * it.
   */
  setLink(state: "up" | "down"): Promise<void>;
  /**
   * Returns the file of the node's PID namespace, creating it if needed. Undefined if the agent
   * runs in that namespace.
   */
  pidNamespace(): string | undefined;
  /** Whether a process belongs to the sandbox itself, and keeps running while the node is off. */
  owns(process: ProcessId): boolean;
  close(): void;
}
