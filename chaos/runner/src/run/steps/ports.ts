import type { Clock } from "@flotilla/base";
import type { End } from "../../flow/plan.ts";
import type { FaultContext, Strike } from "../../kinds/fault-kind.ts";
import type { Finding } from "../../measure/verdict.ts";
import type { Watched } from "../../watch/aftermath.ts";
import type { RequestPorts } from "../../watch/attempt.ts";
import type { Control } from "../control.ts";

/** What the steps of a workflow need. */
export interface StepPorts {
  clock: Clock;
  control: Control;
  requests: RequestPorts;
  /** The present state of the cluster, in which faults look for their targets. */
  context: () => Promise<FaultContext>;
  /** Called before a target is hit. */
  onStrike: (strike: Strike) => Promise<Watched>;
  /** Called for everything that people want to read. */
  say: (text: string, at_ms?: number) => void;
  /** Called for everything that keeps the experiment from passing, but doesn't abort the workflow. */
  report: (finding: Finding) => void;
  /** Aborts when the step has to end, with an `End` as its reason. The step takes its faults back then. */
  signal: AbortSignal;
  /** Names the experiment in `flotilla chaos ls`. */
  owner: string;
}

/** Whether a step was stopped by its deadline or by that of a step around it, and not because the workflow was aborted. */
export const hasTimedOut = (signal: AbortSignal): boolean => signal.reason === ("DeadlineExceed" satisfies End);
