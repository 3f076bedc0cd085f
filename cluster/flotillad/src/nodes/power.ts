/** Switches a machine on and off. Each command can be repeated without harm. */
export interface Power {
  readonly state: PowerState;
  start(): Promise<void>;
  /**
   * The first half of `stop`: ends the scheduler and the controller manager while there still is an API server. They release their
   * leader leases then. Otherwise the next start would have to wait until the leases expire.
   */
  quiesce(): Promise<void>;
  stop(): Promise<void>;
  /** Kills all processes and containers at once, as a power failure would. */
  kill(): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
}

export type PowerState = "running" | "paused" | "dead";
