/** Powers a node on and off. All methods are idempotent. */
export interface Power {
  readonly state: PowerState;
  /** Whether the node is on, but its disk rejects all writes, because the host's disk was full. */
  readonly hasFailedDisk: boolean;
  /** Creates and mounts the node's disk, if nodes have disks. If it has failed, the node is powered off, and the disk is recovered. */
  prepareDisk(): Promise<void>;
  start(): Promise<void>;
  /**
   * The first half of `stop`: stops the scheduler and the controller manager while an API server is still up, so that they release their
   * leader leases. Otherwise the next start would have to wait for the leases to expire.
   */
  quiesce(): Promise<void>;
  stop(): Promise<void>;
  /** A power failure: peers hear nothing more from the node, and unsynced writes are lost, except as `powerFailureLimit` says. */
  kill(): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
}

export type PowerState = "running" | "paused" | "dead";
