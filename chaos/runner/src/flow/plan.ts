import { shortHash } from "./short-hash.ts";
import type { Workflow } from "./types.ts";

/** Why a step has ended. The names are those of Chaos Mesh. */
export type End = "Accomplished" | "DeadlineExceed" | "Aborted";

/** A step of a workflow that has begun. `run/workflow.ts` keeps steps in memory, and `objects/workflow/` as WorkflowNodes. */
export interface Step {
  /** Follows from the place of the step in its workflow, so that no step begins twice. */
  name: string;
  /** Tells the step from one with the same name in an earlier workflow. */
  uid: string;
  template: string;
  type: string;
  /** The templates of the steps in it. */
  children: readonly string[];
  /** When it has to end, on the clock of `now_ms`. */
  deadline_ms: number | undefined;
  /** Set once the step has ended, and its work is taken back. */
  end: End | undefined;
}

/** What a step does apart from containing others: a fault, a schedule, a status check or a task. */
export interface Work {
  /** Whether something is left that has to be taken back when the step ends. */
  isThere: boolean;
  /** Set if the work has ended by itself. "Aborted" ends the whole workflow. */
  end?: "Accomplished" | "Aborted";
  /** The templates that follow a task, which are known when it has ended. */
  next?: readonly string[];
}

/** The place of a step in a workflow, whether it has begun or not. */
export interface Place {
  name: string;
  template: string;
  parent: Step | undefined;
  step: Step | undefined;
}

export interface Observed {
  workflow: Workflow;
  /** Tells the workflow from an earlier one with the same name. */
  uid: string;
  steps: readonly Step[];
  /** The work that was started, by the name of its step. */
  work: ReadonlyMap<string, Work | undefined>;
  /** Whether everything has to end now. */
  isAborted: boolean;
  now_ms: number;
}

export interface WorkflowPlan {
  /** The step that contains all others. */
  entry: Place;
  begin: Place[];
  /** Steps whose work has to start. */
  start: Step[];
  /** Steps whose work has to be taken back. */
  stop: Step[];
  /** All steps that have begun, each before those in it. `end` is set if the step has ended or has to end now. */
  steps: { step: Step; children: readonly Place[]; end: End | undefined }[];
  /** When the next deadline ends something. */
  next_ms: number | undefined;
}

/**
 * Decides what a workflow needs next. Both `flotilla chaos run` and the controller of Workflow objects carry out these plans. What a
 * plan asks for is asked for again until it is done.
 */
export function planWorkflow({ workflow, uid, steps, work, isAborted, now_ms }: Observed): WorkflowPlan {
  const byName = new Map(steps.map((step) => [step.name, step]));
  const placeOf = (template: string, parent: Step | undefined, index: number): Place => {
    const name = `${template}-${shortHash(`${parent?.uid ?? uid} ${index}`)}`;
    return { name, template, parent, step: byName.get(name) };
  };
  const entry = placeOf(workflow.entry, undefined, 0);
  const plan: WorkflowPlan = { entry, begin: [], start: [], stop: [], steps: [], next_ms: undefined };
  if (!entry.step) return { ...plan, begin: [entry] };
  const allEnd = isAborted || steps.some(({ end }) => end === "Aborted");
  const visit = (step: Step, above: End | undefined) => {
    const own = work.get(step.name);
    const children = (own?.next ?? step.children).map((template, i) => placeOf(template, step, i));
    const end = step.end ?? above ?? (allEnd ? "Aborted" : endOf(step, own, children, now_ms));
    plan.steps.push({ step, children, end });
    if (end) {
      if (own?.isThere) plan.stop.push(step);
    } else {
      if (step.deadline_ms !== undefined) plan.next_ms = Math.min(plan.next_ms ?? step.deadline_ms, step.deadline_ms);
      if (!own && hasWork(step)) plan.start.push(step);
      plan.begin.push(...nextOf(step, children));
    }
    for (const child of children) if (child.step) visit(child.step, end === "Accomplished" ? undefined : end);
  };
  visit(entry.step, undefined);
  return plan;
}

export const hasWork = ({ type }: Step): boolean => !["Serial", "Parallel", "Suspend"].includes(type);

function endOf(step: Step, work: Work | undefined, children: readonly Place[], now_ms: number): End | undefined {
  if (step.deadline_ms !== undefined && now_ms >= step.deadline_ms) return "DeadlineExceed";
  if (step.type === "Suspend" || !children.every((child) => child.step?.end)) return undefined;
  return hasWork(step) ? work?.end : "Accomplished";
}

/** The steps in another one that may begin now. */
function nextOf({ type }: Step, children: readonly Place[]): Place[] {
  const missing = children.filter(({ step }) => !step);
  if (type !== "Serial") return missing;
  return children.some(({ step }) => step && !step.end) ? [] : missing.slice(0, 1);
}
