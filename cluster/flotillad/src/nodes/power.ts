/** Powers a node on and off. All methods are idempotent. */
export interface Power {
  readonly state: PowerState;
  start(): Promise<void>;
  /**
   * The first half of `stop`: stops the scheduler and the controller manager while an API server is still up, so that they release their
   * leader leases. Otherwise the next start would have to wait for the leases to expire.
   */
  quiesce(): Promise<void>;
  stop(): Promise<void>;
  /** Kills all processes and containers at once, as a power failure would. */
  kill(): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
}

export type PowerState = "running" | "paused" | "dead";
