import type { FaultTemplate } from "@flotilla/chaos-experiment";

/** The faults of a scenario. */
export interface Step {
  template: FaultTemplate;
  /** How long a fault lasts, or how long an operation may take. */
  durationMs: number;
  hasDeadline: boolean;
  /** An instantaneous fault that follows. */
  next?: FaultTemplate;
  /** A fault that begins while the first one lasts, and ends `extraMs` after it. */
  overlapping?: { template: FaultTemplate; extraMs: number };
}
