import type { Clock, Logger, Random } from "@flotilla/base";
import type { AgentReport } from "@flotilla/rpc/control/agent";

export interface AgentPorts {
  clock: Clock;
  random: Random;
  log: Logger;
}

/** What a fault needs to begin. */
export interface FaultPorts extends AgentPorts {
  /** Tells the fault from others. Names of cards, tables and files contain it. */
  id: string;
  /** Folder for small programs that the agent writes and runs. */
  workDir: string;
}

/** Begins a fault. Resolves when it takes effect. @throws Error that says why it can't */
export type StartFault<Task> = (ports: FaultPorts, task: Task) => Promise<RunningFault>;

/** A fault that takes effect now. */
export interface RunningFault {
  /** The text changes whenever `struck` does. */
  effect(): Pick<AgentReport, "struck" | "text">;
  /** Takes the fault back. */
  stop(): Promise<void>;
}
