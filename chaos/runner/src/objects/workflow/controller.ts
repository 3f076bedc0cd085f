import {
  apiVersionOf,
  FieldErrors,
  isAlreadyExists,
  isNotFound,
  type KubeObject,
  type Pod,
  Pods,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import { errorMessage, rfc3339 } from "@flotilla/base";
import { objectKey, splitKey } from "@flotilla/client";
import { controllerRef, MutationCache, ownKey, Reconciler, type Result, semanticEqual } from "@flotilla/controller";
import type { TaskResult } from "../../flow/branches.ts";
import { planWorkflow, type Step, type WorkflowPlan } from "../../flow/plan.ts";
import { taskPodSpec } from "../../flow/task-pod.ts";
import { validateWorkflow } from "../../flow/validate.ts";
import { FAULT_KINDS } from "../../kinds/index.ts";
import type { ObjectPorts } from "../ports.ts";
import {
  CHAOS_TYPES,
  Schedules,
  StatusChecks,
  type WorkflowNodeObject,
  type WorkflowNodeStatus,
  WorkflowNodes,
  type WorkflowObject,
  type WorkflowStatus,
  Workflows,
} from "../types.ts";
import { branchesOf, nodeSpec, nodeStatus, type Part, stepOf, workOf } from "./nodes.ts";

const WORKFLOW_LABEL = "chaos-mesh.org/workflow";
/** Names the node that has created the object. */
const CONTROLLED_BY = "chaos-mesh.org/controlled-by";
/** On a workflow, "true" ends everything in it. */
export const ABORT = "workflow.chaos-mesh.org/abort";

const LOG_RETRY_MS = 2000;
/** What branches see of a task whose container never ran. */
const NO_EXIT_CODE = -1;

const KINDS: readonly ResourceType[] = [...CHAOS_TYPES.values(), Schedules, StatusChecks] as ResourceType[];

/** Carries out what `planWorkflow` decides. It keeps steps as WorkflowNodes, and creates objects for their work. */
export class WorkflowController {
  private readonly ports: ObjectPorts;
  private readonly ownNodes: MutationCache<WorkflowNodeObject>;
  /** What the tasks have printed and how they have ended, by the name of their node. */
  private readonly results = new Map<string, TaskResult>();

  constructor(ports: ObjectPorts) {
    this.ports = ports;
    this.ownNodes = new MutationCache(ports.informers.informer(WorkflowNodes));
  }

  start(signal: AbortSignal): Reconciler {
    const { informers } = this.ports;
    const workflows = informers.informer(Workflows);
    const parts = [...KINDS, WorkflowNodes as ResourceType].map((type) => informers.informer(type));
    const pods = this.pods();
    const reconciler = new Reconciler(this.ports, {
      name: Workflows.resource,
      workers: 2,
      reads: [workflows, ...parts, pods],
      reconcile: async (key) => {
        const { name, namespace } = splitKey(key);
        const workflow = workflows.lister.get(name, namespace);
        return workflow && !workflow.metadata.deletionTimestamp ? this.reconcile(workflow) : undefined;
      },
    });
    const byLabel = ({ metadata: { labels, namespace } }: Pick<KubeObject, "metadata">) =>
      labels?.[WORKFLOW_LABEL] ? objectKey({ name: labels[WORKFLOW_LABEL], namespace }) : undefined;
    reconciler.watch(workflows, ownKey);
    informers.informer(WorkflowNodes).subscribe({ delete: ({ metadata }) => this.results.delete(metadata.name) });
    for (const part of parts) reconciler.watch(part, byLabel);
    reconciler.watch(pods, byLabel);
    reconciler.start(signal);
    return reconciler;
  }

  private pods() {
    return this.ports.informers.informer(Pods, { labelSelector: WORKFLOW_LABEL });
  }

  private async reconcile(workflow: Stored<WorkflowObject>): Promise<Result> {
    const { informers, clock, events, api } = this.ports;
    const errors = new FieldErrors();
    validateWorkflow(workflow.spec, "spec", errors, { faultsNeedEnd: false });
    if (!errors.empty) {
      events.event(workflow, "Warning", "InvalidWorkflow", errors.list.map(({ field, message }) => `${field}: ${message}`).join(", "));
      return undefined;
    }
    const { name, namespace } = workflow.metadata;
    const selector = { matchLabels: { [WORKFLOW_LABEL]: name } };
    const list = <T>(type: ResourceType<T>) => informers.informer(type).lister.list({ namespace, selector });
    const pods = this.pods().lister.list({ namespace, selector });
    const made = new Map([...KINDS.flatMap(list), ...pods].map((object) => [object.metadata.labels![CONTROLLED_BY]!, object as Stored]));
    const hasAllResults = await this.readResults(pods);
    const parts = new Map(
      list(WorkflowNodes).map((listed): [string, Part] => {
        const node = this.ownNodes.latest(listed);
        const nodeName = node.metadata.name;
        return [nodeName, { node, made: made.get(nodeName), branches: branchesOf(node, this.results.get(nodeName)) }];
      }),
    );
    const plan = planWorkflow({
      workflow: workflow.spec,
      uid: workflow.metadata.uid,
      steps: [...parts.values()].map(({ node }) => stepOf(node)),
      work: new Map([...parts].map(([nodeName, part]) => [nodeName, workOf(part)])),
      isAborted: workflow.metadata.annotations?.[ABORT] === "true",
      now_ms: clock.now(),
    });
    await this.carryOut(workflow, plan, parts);
    if (plan.steps.some(({ end }) => end === "Aborted")) await this.markAborted(workflow);
    const status = statusOf(workflow, plan, parts.get(plan.entry.name)?.node, clock.now());
    if (!semanticEqual(status, workflow.status ?? {})) {
      await api.patch(Workflows, name, { type: "merge", body: { status } }, { namespace, subresource: "status" }).catch(ignoreMissing);
    }
    const waits_ms = [plan.next_ms === undefined ? [] : plan.next_ms - clock.now(), hasAllResults ? [] : LOG_RETRY_MS].flat();
    return waits_ms.length > 0 ? { requeueAfter_ms: Math.min(...waits_ms) } : undefined;
  }

  /** An aborted Workflow is also Accomplished. As in Chaos Mesh, the annotation shows that a status check has aborted it. */
  private async markAborted({ metadata: { name, namespace, annotations } }: Stored<WorkflowObject>): Promise<void> {
    if (annotations?.[ABORT] === "true") return;
    const body = { metadata: { annotations: { [ABORT]: "true" } } };
    await this.ports.api.patch(Workflows, name, { type: "merge", body }, { namespace }).catch(ignoreMissing);
  }

  private async carryOut(workflow: Stored<WorkflowObject>, plan: WorkflowPlan, parts: ReadonlyMap<string, Part>): Promise<void> {
    const { api, clock } = this.ports;
    const partOf = ({ name }: Step) => parts.get(name)!;
    for (const planned of plan.steps) {
      if (planned.step.end) continue;
      const part = partOf(planned.step);
      const status = nodeStatus(part, planned);
      if (!semanticEqual(status, part.node.status ?? {})) await this.writeNode(part.node, status);
    }
    for (const place of plan.begin) {
      const parent = place.parent && partOf(place.parent).node;
      const owner = parent ? controllerRef(WorkflowNodes, parent) : controllerRef(Workflows, workflow);
      const metadata = this.metadataOf(workflow, place.name, owner, parent?.metadata.name ?? workflow.metadata.name);
      const spec = nodeSpec(workflow.spec, workflow.metadata.name, place, clock.now());
      await api.create(WorkflowNodes, { metadata, spec }).catch(ignoreExisting);
    }
    for (const step of plan.start) await this.make(workflow, partOf(step).node);
    for (const step of plan.stop) {
      const { node, made } = partOf(step);
      const { kind, metadata } = made!;
      const type = KINDS.find((each) => each.kind === (kind ?? node.status?.chaosResource?.kind))!;
      if (!metadata.deletionTimestamp) await api.delete(type, metadata.name, { namespace: metadata.namespace! }).catch(ignoreMissing);
    }
  }

  /** Creates the fault, schedule, status check or pod of a node. It has the name of the node, so that there is only one. */
  private async make(workflow: Stored<WorkflowObject>, node: Stored<WorkflowNodeObject>): Promise<void> {
    const { api, events } = this.ports;
    const { name } = node.metadata;
    const { type, task, statusCheck, schedule } = node.spec;
    const metadata = this.metadataOf(workflow, name, controllerRef(WorkflowNodes, node), name);
    if (type === "Task") {
      const pod = { metadata: { ...metadata, labels: { ...task!.labels, ...metadata.labels } }, spec: taskPodSpec(task!) } as Pod;
      await api.create(Pods, pod).catch(ignoreExisting);
      return;
    }
    const resource = KINDS.find(({ kind }) => kind === type)!;
    const spec = statusCheck ?? schedule ?? node.spec[FAULT_KINDS.find((kind) => kind.name === type)!.field];
    await api.create(resource, { metadata, spec } as KubeObject).catch(ignoreExisting);
    events.event(node, "Normal", "ChaosCustomResourceCreated", `Create CustomResource ${resource.kind} ${name}`);
    await this.writeNode(node, { ...node.status, chaosResource: { apiGroup: apiVersionOf(resource), kind: resource.kind, name } });
  }

  private metadataOf({ metadata }: Stored<WorkflowObject>, name: string, owner: ReturnType<typeof controllerRef>, controlledBy: string) {
    const labels = { [WORKFLOW_LABEL]: metadata.name, [CONTROLLED_BY]: controlledBy };
    return { name, namespace: metadata.namespace, labels, ownerReferences: [owner] };
  }

  private async writeNode(node: Stored<WorkflowNodeObject>, status: WorkflowNodeStatus): Promise<void> {
    const { name, namespace } = node.metadata;
    const options = { namespace, subresource: "status" };
    const written = await this.ports.api.patch(WorkflowNodes, name, { type: "merge", body: { status } }, options).catch(ignoreMissing);
    if (written) this.ownNodes.wrote(written);
  }

  /**
   * Reads the exit codes and logs of tasks that have ended. Resolves to false if a log can't be read yet. That must not hold up the
   * rest of the workflow, because one of its faults may be the cause, and has to end at its deadline.
   */
  private async readResults(pods: readonly Stored<Pod>[]): Promise<boolean> {
    let isComplete = true;
    for (const { metadata, status, spec } of pods) {
      const node = metadata.labels![CONTROLLED_BY]!;
      if (this.results.has(node)) continue;
      const exitCode = status?.containerStatuses?.[0]?.state?.terminated?.exitCode;
      if (exitCode === undefined) {
        // The pod was rejected or evicted before its container ran.
        if (status?.phase === "Failed") this.results.set(node, { exitCode: NO_EXIT_CODE, stdout: "" });
        continue;
      }
      try {
        const log = await this.ports.requests.readLog(metadata.namespace, metadata.name, spec.containers[0]!.name);
        this.results.set(node, { exitCode, stdout: log.trim() });
      } catch (error) {
        this.ports.log.warn("can't read the log of a task", { pod: objectKey(metadata), error: errorMessage(error) });
        isComplete = false;
      }
    }
    return isComplete;
  }
}

/** @param root the node of the step that contains all others */
function statusOf(
  { status = {} }: WorkflowObject,
  { entry: { name, step } }: WorkflowPlan,
  root: WorkflowNodeObject | undefined,
  now_ms: number,
): WorkflowStatus {
  if (!root) return status;
  const startTime = status.startTime ?? root.spec.startTime;
  const accomplished = { type: "Accomplished", status: step?.end ? "True" : "False", reason: "" } as const;
  return {
    entryNode: name,
    startTime,
    ...(step?.end ? { endTime: status.endTime ?? rfc3339(now_ms) } : {}),
    conditions: [{ type: "Scheduled", status: "True", reason: "", startTime }, accomplished],
  };
}

const ignoreExisting = (error: unknown): undefined => {
  if (!isAlreadyExists(error)) throw error;
};

const ignoreMissing = (error: unknown): undefined => {
  if (!isNotFound(error)) throw error;
};
