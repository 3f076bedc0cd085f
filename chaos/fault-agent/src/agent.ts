import type { Clock, Logger, Random } from "@flotilla/base";
import type { AgentReport } from "@flotilla/rpc/control/agent";

export interface AgentDeps {
  clock: Clock;
  random: Random;
  log: Logger;
}

/** The dependencies for starting a fault. */
export interface FaultDeps extends AgentDeps {
  /**
   * Unique ID of the fault. It is part of the names of its network interfaces and nftables tables.
   */
  id: string;
}

/**
 * Injects a fault. Resolves once it is in effect.
 * @throws Error if it can't be injected
 */
export type StartFault<Task> = (deps: FaultDeps, task: Task) => Promise<RunningFault>;

/** An active fault. */
export interface RunningFault {
  /** Returns the fault's effect so far. The text changes whenever `hits` does. */
  effect(): Pick<AgentReport, "hits" | "text">;
  /** Heals the fault. */
  stop(): Promise<void>;
}
