import { type KubeObject, type Namespaced, type ResourceType, resourceType } from "@flotilla/api";
import type {
  ScheduleSpec,
  StatusCheckSpec,
  StatusCheckStatus,
  StepFields,
  Workflow,
} from "@flotilla/chaos-experiment";
import { FAULT_KINDS } from "@flotilla/chaos-experiment";

export const GROUP = "chaos-mesh.org";
export const VERSION = "v1alpha1";

/** A Chaos Mesh fault custom resource. */
export interface ChaosObject extends Namespaced<KubeObject> {
  spec: { duration?: string; [field: string]: unknown };
  status?: ChaosStatus;
}

export interface ChaosStatus {
  conditions: ChaosCondition[];
  experiment: {
    desiredPhase: "Run" | "Stop";
    containerRecords?: TargetRecord[];
  };
}

export interface ChaosCondition {
  type: "Selected" | "AllInjected" | "AllRecovered" | "Paused";
  status: "True" | "False";
  reason?: string;
}

/** What happened to one target. */
export interface TargetRecord {
  /** The target's ID: "namespace/pod", or a node name. */
  id: string;
  selectorKey: string;
  phase: "Injected" | "Not Injected";
  injectedCount: number;
  recoveredCount: number;
  events: {
    type: "Succeeded" | "Failed";
    operation: "Apply" | "Recover";
    message?: string;
    timestamp: string;
  }[];
}

/**
 * The resource of each kind of fault, by the kind's name. Chaos Mesh's plurals are the lower-case
 * names.
 */
export const CHAOS_TYPES: ReadonlyMap<string, ResourceType<ChaosObject>> = new Map(
  FAULT_KINDS.map(({ name }) => [
    name,
    resourceType<ChaosObject>(GROUP, VERSION, name.toLowerCase(), name),
  ]),
);

export interface ScheduleObject extends Namespaced<KubeObject> {
  spec: ScheduleSpec;
  status?: { active?: Reference[]; time?: string };
}

export interface Reference {
  apiVersion: string;
  kind: string;
  namespace: string;
  name: string;
  uid: string;
}

export interface StatusCheckObject extends Namespaced<KubeObject> {
  spec: StatusCheckSpec;
  status?: StatusCheckStatus;
}

export interface WorkflowObject extends Namespaced<KubeObject> {
  spec: Workflow;
  status?: WorkflowStatus;
}

export interface WorkflowStatus {
  entryNode?: string;
  startTime?: string;
  endTime?: string;
  conditions?: {
    type: "Scheduled" | "Accomplished";
    status: "True" | "False";
    reason: string;
    startTime?: string;
  }[];
}

/** One step of a workflow that runs or has run. */
export interface WorkflowNodeObject extends Namespaced<KubeObject> {
  spec: StepFields & {
    templateName: string;
    workflowName: string;
    type: string;
    startTime: string;
    /** The step's deadline as a timestamp, unlike the template's duration. */
    deadline?: string;
  };
  status?: WorkflowNodeStatus;
}

export interface WorkflowNodeStatus {
  /** What the step has created: a fault, a schedule or a status check. */
  chaosResource?: { apiGroup: string; kind: string; name: string };
  conditionalBranchesStatus?: {
    branches: { target: string; evaluationResult: "True" | "False" }[];
    context: string[];
  };
  activeChildren?: { name: string }[];
  finishedChildren?: { name: string }[];
  conditions?: NodeCondition[];
}

export interface NodeCondition {
  type: "Accomplished" | "DeadlineExceed" | "ChaosInjected" | "Aborted";
  status: "True" | "False";
  reason: string;
}

export const Schedules = resourceType<ScheduleObject>(GROUP, VERSION, "schedules", "Schedule");
export const StatusChecks = resourceType<StatusCheckObject>(
  GROUP,
  VERSION,
  "statuschecks",
  "StatusCheck",
);
export const Workflows = resourceType<WorkflowObject>(GROUP, VERSION, "workflows", "Workflow");
export const WorkflowNodes = resourceType<WorkflowNodeObject>(
  GROUP,
  VERSION,
  "workflownodes",
  "WorkflowNode",
);

/** The annotation that pauses a fault or a schedule if it is "true". */
export const PAUSE = "experiment.chaos-mesh.org/pause";

/**
 * Returns the resource type of a kind of fault.
 * @throws Error if there is no such kind
 */
export function chaosType(kind: string): ResourceType<ChaosObject> {
  const type = CHAOS_TYPES.get(kind);
  if (!type) throw new Error(`unknown kind of fault "${kind}"`);
  return type;
}
