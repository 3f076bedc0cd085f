import { shortHash } from "./short-hash.ts";
import type { Workflow } from "./types.ts";

/** Why a step has terminated. The names match Chaos Mesh's conditions. */
export type EndReason = "Accomplished" | "DeadlineExceed" | "Aborted";

/**
 * A workflow step that has started. The runner keeps steps in memory, and the controller stores
 * them as WorkflowNodes.
 */
export interface Step {
  /**
   * The step's name. It is derived from its position in the workflow, so that no step starts twice.
   */
  name: string;
  /** Distinguishes the step from one with the same name in an earlier workflow. */
  uid: string;
  template: string;
  type: string;
  /** The templates of the step's children. */
  children: readonly string[];
  /** The step's deadline, on the same clock as `nowMs`. */
  deadlineMs: number | undefined;
  /** Why the step has ended. It is set once its work is cleaned up. */
  end: EndReason | undefined;
}

/** What a step does apart from containing others: a fault, a schedule, a status check or a task. */
export interface Work {
  /** Whether anything remains to be cleaned up when the step ends. */
  needsCleanup: boolean;
  /** Set if the work has completed on its own. "Aborted" aborts the whole workflow. */
  end?: "Accomplished" | "Aborted";
  /** The templates that follow a task, which are known when it has ended. */
  next?: readonly string[];
}

/** A position in the workflow tree. `step` is set once its step has started. */
export interface StepSlot {
  name: string;
  template: string;
  parent: Step | undefined;
  step: Step | undefined;
}

export interface Observed {
  workflow: Workflow;
  /** Distinguishes the workflow from an earlier one with the same name. */
  uid: string;
  steps: readonly Step[];
  /** The work that was started, by the name of its step. */
  work: ReadonlyMap<string, Work | undefined>;
  /** Whether the workflow was aborted. */
  isAborted: boolean;
  nowMs: number;
}

export interface WorkflowPlan {
  /** The root step. */
  entry: StepSlot;
  begin: StepSlot[];
  /** Steps whose work has to start. */
  start: Step[];
  /** Steps whose work has to be stopped. */
  stop: Step[];
  /** All started steps, parents first. `end` is set if the step has ended or has to end now. */
  steps: { step: Step; children: readonly StepSlot[]; end: EndReason | undefined }[];
  /** The next deadline. */
  nextMs: number | undefined;
}

/**
 * Plans a workflow's next actions, for both `flotilla chaos run` and the Workflow controller. It is
 * level-based: an action is planned again until it is observed as done.
 */
export function planWorkflow({
  workflow,
  uid,
  steps,
  work,
  isAborted,
  nowMs,
}: Observed): WorkflowPlan {
  const byName = new Map(steps.map((step) => [step.name, step]));

  const buildSlot = (template: string, parent: Step | undefined, index: number): StepSlot => {
    const name = `${template}-${shortHash(`${parent?.uid ?? uid} ${index}`)}`;
    return { name, template, parent, step: byName.get(name) };
  };

  const entry = buildSlot(workflow.entry, undefined, 0);
  const plan: WorkflowPlan = {
    entry,
    begin: [],
    start: [],
    stop: [],
    steps: [],
    nextMs: undefined,
  };
  if (!entry.step) return { ...plan, begin: [entry] };

  const isAborting = isAborted || steps.some(({ end }) => end === "Aborted");

  const visit = (step: Step, parentEndReason: EndReason | undefined) => {
    const stepWork = work.get(step.name);
    const children = (stepWork?.next ?? step.children).map((template, i) =>
      buildSlot(template, step, i),
    );
    const end =
      step.end ??
      parentEndReason ??
      (isAborting ? "Aborted" : findEndReason(step, stepWork, children, nowMs));
    plan.steps.push({ step, children, end });

    if (end) {
      if (stepWork?.needsCleanup) plan.stop.push(step);
    } else {
      if (step.deadlineMs !== undefined) {
        plan.nextMs = Math.min(plan.nextMs ?? step.deadlineMs, step.deadlineMs);
      }
      if (!stepWork && hasWork(step)) plan.start.push(step);
      plan.begin.push(...listNextSteps(step, children));
    }
    for (const child of children) {
      if (child.step) visit(child.step, end === "Accomplished" ? undefined : end);
    }
  };

  visit(entry.step, undefined);
  return plan;
}

export const hasWork = ({ type }: Step): boolean =>
  !["Serial", "Parallel", "Suspend"].includes(type);

function findEndReason(
  step: Step,
  work: Work | undefined,
  children: readonly StepSlot[],
  nowMs: number,
): EndReason | undefined {
  if (step.deadlineMs !== undefined && nowMs >= step.deadlineMs) return "DeadlineExceed";
  if (step.type === "Suspend" || !children.every((child) => child.step?.end)) return undefined;
  return hasWork(step) ? work?.end : "Accomplished";
}

/** Returns the child steps that may start now. */
function listNextSteps({ type }: Step, children: readonly StepSlot[]): StepSlot[] {
  const missing = children.filter(({ step }) => !step);
  if (type !== "Serial") return missing;
  return children.some(({ step }) => step && !step.end) ? [] : missing.slice(0, 1);
}
