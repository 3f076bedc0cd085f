import type { KubeObject, Stored } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type {
  EndReason,
  Step,
  StepSlot,
  Work,
  Workflow,
  WorkflowPlan,
} from "@flotilla/chaos-experiment";
import { durationToMs, holds, isTrue, type TaskResult } from "@flotilla/chaos-experiment";
import { boundedOutput } from "@flotilla/chaos-runner";
import type {
  ChaosObject,
  NodeCondition,
  StatusCheckObject,
  WorkflowNodeObject,
  WorkflowNodeStatus,
} from "../types.ts";

const REASONS = { Aborted: "WorkflowAborted", DeadlineExceed: "NodeDeadlineExceed" } as const;
const ENDS = ["Aborted", "DeadlineExceed", "Accomplished"] as const satisfies EndReason[];

/** Reads a step of the plan from its object. */
export function getStep({ metadata, spec, status }: Stored<WorkflowNodeObject>): Step {
  return {
    name: metadata.name,
    uid: metadata.uid,
    template: spec.templateName,
    type: spec.type,
    children: spec.children ?? [],
    deadlineMs: spec.deadline ? Date.parse(spec.deadline) : undefined,
    end: ENDS.find((end) =>
      status?.conditions?.some(({ type, status }) => type === end && status === "True"),
    ),
  };
}

type Branches = NonNullable<WorkflowNodeStatus["conditionalBranchesStatus"]>;

/** A WorkflowNode and its related state. */
export interface NodeState {
  node: Stored<WorkflowNodeObject>;
  /** The fault, schedule, status check or pod that the node has created, if it still exists. */
  created: Stored | undefined;
  /** Which steps follow a task. It is known when the task has ended. */
  branches: Branches | undefined;
}

/** Returns the state of a node's work. */
export function getWork({
  node: { spec, status },
  created,
  branches,
}: NodeState): Work | undefined {
  if (!created && !status?.chaosResource && !branches) return undefined;
  if (spec.type === "Task") {
    const next = branches?.branches
      .filter(({ evaluationResult }) => evaluationResult === "True")
      .map(({ target }) => target);
    // The pod stays, so that its log can be read.
    return { needsCleanup: false, ...(next ? { end: "Accomplished", next } : {}) };
  }
  const { completed, failed } = getCheckOutcome(
    spec.type === "StatusCheck" ? (created as StatusCheckObject) : undefined,
  );
  const end = failed && spec.abortWithStatusCheck ? "Aborted" : "Accomplished";
  return { needsCleanup: created !== undefined, ...(completed ? { end } : {}) };
}

function getCheckOutcome(check: StatusCheckObject | undefined): {
  completed: boolean;
  failed: boolean;
} {
  if (check?.status?.conditions === undefined) return { completed: false, failed: false };
  const completed = isTrue(check.status, "Completed");
  return { completed, failed: completed && !isTrue(check.status, "SuccessThresholdExceed") };
}

/** Returns whether the node is a task that can't go on without the result of its pod. */
export const awaitsResult = (node: Stored<WorkflowNodeObject>): boolean =>
  node.spec.type === "Task" && !node.status?.conditionalBranchesStatus && !getStep(node).end;

/** Returns which steps follow a task; undefined if it hasn't ended. */
export function getBranches(
  { spec, status }: WorkflowNodeObject,
  result: TaskResult | undefined,
): Branches | undefined {
  if (!result || status?.conditionalBranchesStatus) return status?.conditionalBranchesStatus;
  const branches = (spec.conditionalBranches ?? []).map((branch) => ({
    target: branch.target,
    evaluationResult: holds(branch, result) ? ("True" as const) : ("False" as const),
  }));

  // A status that is too large to store would stall the workflow, and its faults with it.
  const context = JSON.stringify({ ...result, stdout: boundedOutput(result.stdout) });
  return { branches, context: [context] };
}

/** Returns the status of a workflow node, as Chaos Mesh writes it. */
export function nodeStatus(
  { node: { spec, status }, created, branches }: NodeState,
  { children, end }: Pick<WorkflowPlan["steps"][number], "children" | "end">,
): WorkflowNodeStatus {
  const names = ({ ended }: { ended: boolean }) =>
    children
      .filter(({ step }) => step && (step.end !== undefined) === ended)
      .map(({ name }) => ({ name }));
  return {
    ...status,
    ...(children.length > 0
      ? { activeChildren: names({ ended: false }), finishedChildren: names({ ended: true }) }
      : {}),
    ...(branches ? { conditionalBranchesStatus: branches } : {}),
    conditions: withEnd(buildConditions(spec, end, created), end),
  };
}

const condition = (type: NodeCondition["type"], isMet: boolean, reason = ""): NodeCondition => ({
  type,
  status: isMet ? "True" : "False",
  reason: isMet ? reason : "",
});

function buildConditions(
  { type, abortWithStatusCheck }: WorkflowNodeObject["spec"],
  end: EndReason | undefined,
  created: KubeObject | undefined,
) {
  switch (type) {
    case "Serial":
    case "Parallel":
    case "Task":
      return [condition("Accomplished", end === "Accomplished")];
    case "Suspend":
      return [];
    case "StatusCheck": {
      const { completed, failed } = getCheckOutcome(created as StatusCheckObject | undefined);
      const aborted = abortWithStatusCheck
        ? [condition("Aborted", failed, "StatusCheckNotExceedSuccessThreshold")]
        : [];
      return [condition("Accomplished", completed, "StatusCheckCompleted"), ...aborted];
    }
    default: {
      const injected = (created as ChaosObject | undefined)?.status?.conditions?.find(
        (each) => each.type === "AllInjected",
      );
      return [condition("ChaosInjected", injected?.status === "True", "ChaosCRCreated")];
    }
  }
}

/** Adds the condition for why a node ended, unless it is already present. */
function withEnd(conditions: NodeCondition[], end: EndReason | undefined): NodeCondition[] {
  if (
    !end ||
    end === "Accomplished" ||
    conditions.some(({ type, status }) => type === end && status === "True")
  ) {
    return conditions;
  }
  return [
    ...conditions.filter(({ type }) => type !== end),
    { type: end, status: "True", reason: REASONS[end] },
  ];
}

/** Builds the spec of a new workflow node. Its deadline is never later than its parent's. */
export function nodeSpec(
  { templates }: Workflow,
  workflowName: string,
  { template, parent }: StepSlot,
  nowMs: number,
) {
  const { name, templateType, deadline, ...fields } = templates.find(
    (each) => each.name === template,
  )!;
  const ends = [deadline ? nowMs + durationToMs(deadline) : undefined, parent?.deadlineMs].filter(
    (endMs) => endMs !== undefined,
  );
  return {
    ...fields,
    templateName: name,
    workflowName,
    type: templateType,
    startTime: rfc3339(nowMs),
    // API timestamps have second precision. Round up, or a short step would expire immediately.
    ...(ends.length > 0 ? { deadline: rfc3339(Math.ceil(Math.min(...ends) / 1000) * 1000) } : {}),
  } satisfies WorkflowNodeObject["spec"];
}
