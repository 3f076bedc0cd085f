import type { Clock } from "@flotilla/base";
import type { EndReason, FaultContext, Injection } from "@flotilla/chaos-experiment";
import type { Problem } from "../../measure/verdict.ts";
import type { ApplyManifests } from "../../operations/wait.ts";
import type { RequestDeps } from "../../watch/attempt.ts";
import type { InjectionCallbacks } from "../../watch/recovery-observer.ts";
import type { Control } from "../control.ts";

/** The dependencies of workflow steps. */
export interface StepDeps {
  clock: Clock;
  control: Control;
  requests: RequestDeps;
  /** Reads a file by its path relative to the experiment file. */
  readFile: (path: string) => Buffer;
  applyManifests?: ApplyManifests | undefined;
  /**
   * Takes a snapshot of the cluster, from which faults select their targets. It first waits until
   * these roles are resolved.
   */
  context: (roles: readonly string[], signal: AbortSignal) => Promise<FaultContext>;
  /**
   * Resolves to true once a role has moved away from its current holders, or to false when `signal`
   * aborts.
   */
  waitForFailover: (role: string, signal: AbortSignal) => Promise<boolean>;
  /** Whether a fault has been injected in this run. */
  hasInjected: () => boolean;
  /** Called before a target is hit. */
  onInjection: (injection: Injection) => Promise<InjectionCallbacks>;
  /** Reports progress to the user. */
  progress: (text: string, atMs?: number) => void;
  /**
   * Called for everything that keeps the experiment from passing, but doesn't abort the workflow.
   */
  report: (problem: Problem) => void;
  /**
   * Aborts when the step must stop, with an `EndReason` as its reason. The step then heals its
   * faults.
   */
  signal: AbortSignal;
  /** Names the experiment in `flotilla chaos ls`. */
  owner: string;
}

/**
 * Returns whether a step was stopped by its own or an ancestor's deadline, rather than by an abort.
 */
export const hasTimedOut = (signal: AbortSignal): boolean =>
  signal.reason === ("DeadlineExceed" satisfies EndReason);
