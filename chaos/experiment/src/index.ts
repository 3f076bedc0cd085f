export { EXPLORE_ACTIONS, type ExploreAction } from "./file/explore-schema.ts";
export {
  duration,
  HTTP_METHODS,
  HTTP_REQUEST,
  listConflicts,
  SESSION,
  urlPath,
} from "./file/fields.ts";
export { filesIn } from "./file/files.ts";
export { findHostAccess, listPrivileges } from "./file/host-access.ts";
export { experimentJsonSchema, readExperiment, readExperimentWithoutFaults } from "./file/read.ts";
export type { Role } from "./file/roles.ts";
export {
  type Connections,
  type Expectations,
  type ExpectedAlert,
  type Experiment,
  type ExperimentWithoutFaults,
  type HttpTarget,
  LATENCY_METRICS,
  type Load,
  type Phase,
  type Probe,
  type ServicePort,
} from "./file/types.ts";
export { CONTAINER_LOAD, WORKLOAD } from "./file/workload-schema.ts";
export {
  BUILT_IN_CLIENTS,
  type CheckSpec,
  type ClientWorkloadSpec,
  type EnvVar,
} from "./file/workload-types.ts";
export { workflow, writeExperiment } from "./file/write.ts";
export { holds, type TaskResult } from "./flow/branches.ts";
export {
  type EndReason,
  hasWork,
  planWorkflow,
  type Step,
  type StepSlot,
  type Work,
  type WorkflowPlan,
} from "./flow/plan.ts";
export { planSchedule, type SchedulePlan } from "./flow/plan-schedule.ts";
export { SCHEDULE, STATUS_CHECK, STEP_FIELDS, WORKFLOW } from "./flow/schema.ts";
export { shortHash } from "./flow/short-hash.ts";
export {
  advance,
  durationEndMs,
  initialStatus,
  isTrue,
  matchesStatus,
  nextCheckMs,
  type Outcome,
  type StatusCheckStatus,
} from "./flow/status-check.ts";
export { taskPodSpec } from "./flow/task-pod.ts";
export type {
  ScheduleSpec,
  StatusCheckSpec,
  StepFields,
  Template,
  Workflow,
} from "./flow/types.ts";
export { validateSchedule, validateWorkflow } from "./flow/validate.ts";
export { getPodId, isStaticPod, LEADER_LABEL, locatePod, podTargets } from "./kinds/components.ts";
export { durationToMs } from "./kinds/duration.ts";
export {
  checkSpec,
  type FaultContext,
  type FaultKind,
  type Hits,
  type Injection,
  NOTHING_HIT,
  NoTargetError,
  type ResolvedRole,
  type SelectorKey,
} from "./kinds/fault-kind.ts";
export { FAULT_KINDS, faultKind } from "./kinds/index.ts";
export { nameList, shortenList } from "./kinds/name-list.ts";
export { API_SERVICE } from "./kinds/network/peers.ts";
export {
  isOperation,
  OPERATION,
  OPERATION_ACTIONS,
  type Operation,
  type OperationAction,
} from "./kinds/operation.ts";
export { podChaos } from "./kinds/pod-chaos.ts";
export { guessProtocol } from "./kinds/protocols.ts";
export { getRoles, namesRole, roleReferences } from "./kinds/roles.ts";
export {
  type Choice,
  choose,
  type PodSelector,
  type PodTargets,
  selectPods,
} from "./kinds/selector.ts";
export { buildServices, SERVICE_LABEL } from "./kinds/services.ts";
export { buildTemplate, type FaultTemplate } from "./kinds/templates.ts";
export {
  findWorkload,
  formatWorkload,
  getWorkloadType,
  isSameWorkload,
  isWorkloadKind,
  WORKLOAD_KINDS,
  type WorkloadRef,
} from "./kinds/workload-ref.ts";
