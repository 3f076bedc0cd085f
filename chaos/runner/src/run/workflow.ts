import type { Template, Workflow } from "@flotilla/chaos-experiment";
import {
  durationToMs,
  FAULT_KINDS,
  hasWork,
  planWorkflow,
  type Step,
  type StepSlot,
  type Work,
  type WorkflowPlan,
} from "@flotilla/chaos-experiment";
import type { RunResult } from "../measure/verdict.ts";
import type { StepDeps } from "./steps/deps.ts";
import { runFault } from "./steps/fault.ts";
import { runOperation } from "./steps/operation.ts";
import { runSchedule } from "./steps/schedule.ts";
import { runStatusCheck } from "./steps/status-check.ts";
import { runTask } from "./steps/task.ts";
import { runUpgrade } from "./steps/upgrade.ts";

export interface WorkflowResult {
  impacts: RunResult["impacts"];
  /** The error of the first step that threw one, which aborts all others. */
  failure: { error: unknown } | undefined;
}

/** Runs a workflow to completion. All its faults are healed by then. */
export function runWorkflow(workflow: Workflow, deps: StepDeps): Promise<WorkflowResult> {
  return new WorkflowRun(workflow, deps).finish();
}

/** The work of a step, running in this process. */
interface Job extends Work {
  stop: AbortController;
}

/**
 * Applies the plans of `planWorkflow`. It keeps steps in memory, and runs their work in this
 * process.
 */
class WorkflowRun {
  private readonly workflow: Workflow;
  private readonly deps: StepDeps;
  private readonly steps = new Map<string, Step>();
  private readonly jobs = new Map<string, Job>();
  private readonly impacts: RunResult["impacts"] = [];
  private failure: { error: unknown } | undefined;
  /** Wakes up the main loop after a change. */
  private wake = () => {};

  constructor(workflow: Workflow, deps: StepDeps) {
    this.workflow = workflow;
    this.deps = deps;
  }

  async finish(): Promise<WorkflowResult> {
    const { clock, signal } = this.deps;
    const wake = () => this.wake();
    signal.addEventListener("abort", wake);
    for (;;) {
      const plan = planWorkflow({
        workflow: this.workflow,
        uid: "",
        steps: [...this.steps.values()],
        work: this.jobs,
        isAborted: signal.aborted || this.failure !== undefined,
        nowMs: clock.monotonic(),
      });
      if (plan.entry.step?.end) {
        this.reportSkipped(plan);
        break;
      }
      if (!this.applyPlan(plan)) await this.pause(plan.nextMs);
    }
    signal.removeEventListener("abort", wake);
    return { impacts: this.impacts, failure: this.failure };
  }

  /**
   * Reports the steps for which a deadline has left no time. Their faults and checks remain
   * untested.
   */
  private reportSkipped({ steps }: WorkflowPlan): void {
    for (const { step, children, end } of steps) {
      if (end !== "DeadlineExceed") continue;
      const skipped = children.filter((child) => !child.step).map(({ template }) => template);
      if (hasWork(step) && !this.jobs.has(step.name)) skipped.push(step.template);
      for (const name of skipped) {
        if (this.template(name).templateType === "Suspend") continue;
        this.deps.report({
          kind: "unproven",
          reason: `step ${name} never ran, because the deadline of ${step.template} had passed`,
        });
      }
    }
  }

  /** Returns whether steps have begun or ended, so that the workflow needs a new plan at once. */
  private applyPlan(plan: WorkflowPlan): boolean {
    for (const slot of plan.begin) this.begin(slot);
    for (const step of plan.start) this.start(step);
    for (const { step, end } of plan.steps) {
      if (plan.stop.includes(step)) this.jobs.get(step.name)?.stop.abort(end);
    }
    // A step has ended when everything in it has, and its fault is healed. Inner steps come first
    // here.
    const finished = plan.steps.toReversed().filter(({ step, children, end }) => {
      if (
        !end ||
        step.end ||
        this.jobs.get(step.name)?.needsCleanup ||
        children.some((child) => child.step && !child.step.end)
      ) {
        return false;
      }
      step.end = end;
      return true;
    });
    return plan.begin.length + finished.length > 0;
  }

  private begin({ name, template }: StepSlot): void {
    const { clock, progress } = this.deps;
    const { templateType: type, children = [], deadline } = this.template(template);
    // The deadline of a fault determines how long its effect lasts, so `runFault` waits for it.
    const stepDeadline = FAULT_KINDS.some((kind) => kind.name === type) ? undefined : deadline;
    const deadlineMs = stepDeadline ? clock.monotonic() + durationToMs(stepDeadline) : undefined;
    this.steps.set(name, { name, uid: name, template, type, children, deadlineMs, end: undefined });
    if (type === "Suspend") progress(`waiting for ${deadline}`);
  }

  private start({ name, template }: Step): void {
    const job: Job = { needsCleanup: true, stop: new AbortController() };
    this.jobs.set(name, job);
    const done = this.work(this.template(template), { ...this.deps, signal: job.stop.signal });
    void done
      .then(
        (next) => void Object.assign(job, { end: "Accomplished", next }),
        (error) => {
          this.failure ??= { error };
        },
      )
      .finally(() => {
        job.needsCleanup = false;
        this.wake();
      });
  }

  /**
   * Runs a step's work until it completes or is aborted. Resolves to the names of the templates
   * that follow.
   */
  private async work(template: Template, deps: StepDeps): Promise<string[]> {
    switch (template.templateType) {
      case "Task":
        return runTask(template, deps);
      case "StatusCheck":
        await runStatusCheck(template, deps);
        return [];
      case "Schedule":
        this.addImpacts(template, await runSchedule(template.schedule!, template.deadline, deps));
        return [];
      case "Upgrade":
        this.addImpacts(template, await runUpgrade(template.upgrade!.to, deps));
        return [];
      case "Operation":
        this.addImpacts(template, await runOperation(template.operation!, deps));
        return [];
      default:
        this.addImpacts(template, await runFault(template, deps));
        return [];
    }
  }

  private addImpacts({ name }: Template, impacts: RunResult["impacts"]): void {
    if (impacts.length === 0) {
      this.deps.report({ kind: "unproven", reason: `step ${name} injected no fault` });
    }
    this.impacts.push(...impacts);
  }

  private template(name: string): Template {
    return this.workflow.templates.find((template) => template.name === name)!;
  }

  /** Waits for the next deadline, or until something changes. */
  private pause(untilMs: number | undefined): Promise<void> {
    const { clock } = this.deps;
    return new Promise((resolve) => {
      const timer =
        untilMs === undefined
          ? undefined
          : clock.setTimeout(resolve, Math.max(0, untilMs - clock.monotonic()));
      this.wake = () => {
        timer?.cancel();
        resolve();
      };
    });
  }
}
