import {
  FieldErrors,
  getApiVersion,
  isAlreadyExists,
  isNotFound,
  type KubeObject,
  type Pod,
  Pods,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import { assert, errorMessage, rfc3339 } from "@flotilla/base";
import type { TaskResult } from "@flotilla/chaos-experiment";
import {
  faultKind,
  planWorkflow,
  type Step,
  taskPodSpec,
  validateWorkflow,
  type WorkflowPlan,
} from "@flotilla/chaos-experiment";
import { objectKey, splitKey } from "@flotilla/client";
import {
  controllerRef,
  MutationCache,
  Reconciler,
  type Result,
  selfKey,
  semanticEqual,
} from "@flotilla/controller";
import type { ControllerDeps } from "../deps.ts";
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
import {
  awaitsResult,
  getBranches,
  getStep,
  getWork,
  type NodeState,
  nodeSpec,
  nodeStatus,
} from "./nodes.ts";

const WORKFLOW_LABEL = "chaos-mesh.org/workflow";
/** The label that names the node that has created the object. */
const CONTROLLED_BY = "chaos-mesh.org/controlled-by";
/** Setting this annotation to "true" aborts a workflow. */
export const ABORT = "workflow.chaos-mesh.org/abort";

const LOG_RETRY_MS = 2000;
/** The exit code that branches see if a task's container never ran. */
const NO_EXIT_CODE = -1;

const KINDS: readonly ResourceType[] = [
  ...CHAOS_TYPES.values(),
  Schedules,
  StatusChecks,
] as ResourceType[];

/**
 * Applies the plans of `planWorkflow`. It stores steps as WorkflowNodes, and creates objects for
 * their work.
 */
export class WorkflowController {
  private readonly deps: ControllerDeps;
  private readonly ownNodes: MutationCache<WorkflowNodeObject>;

  constructor(deps: ControllerDeps) {
    this.deps = deps;
    this.ownNodes = new MutationCache(deps.informers.informer(WorkflowNodes));
  }

  start(signal: AbortSignal): Reconciler {
    const { informers } = this.deps;
    const workflows = informers.informer(Workflows);
    const states = [...KINDS, WorkflowNodes as ResourceType].map((type) =>
      informers.informer(type),
    );
    const pods = this.pods();

    const reconciler = new Reconciler(this.deps, {
      name: Workflows.resource,
      workers: 2,
      reads: [workflows, ...states, pods],
      reconcile: async (key) => {
        const { name, namespace } = splitKey(key);
        const workflow = workflows.lister.get(name, namespace);
        return workflow && !workflow.metadata.deletionTimestamp
          ? this.reconcile(workflow)
          : undefined;
      },
    });

    const byLabel = ({ metadata: { labels, namespace } }: Pick<KubeObject, "metadata">) =>
      labels?.[WORKFLOW_LABEL] ? objectKey({ name: labels[WORKFLOW_LABEL], namespace }) : undefined;
    reconciler.watch(workflows, selfKey);
    for (const state of states) reconciler.watch(state, byLabel);
    reconciler.watch(pods, byLabel);

    reconciler.start(signal);
    return reconciler;
  }

  private pods() {
    return this.deps.informers.informer(Pods, { labelSelector: WORKFLOW_LABEL });
  }

  private async reconcile(workflow: Stored<WorkflowObject>): Promise<Result> {
    const { informers, clock, events, api } = this.deps;
    const errors = new FieldErrors();
    validateWorkflow(workflow.spec, "spec", errors, { faultsNeedEnd: false });
    if (!errors.empty) {
      events.event(
        workflow,
        "Warning",
        "InvalidWorkflow",
        errors.list.map(({ field, message }) => `${field}: ${message}`).join(", "),
      );
      return undefined;
    }

    const { name, namespace } = workflow.metadata;
    const selector = { matchLabels: { [WORKFLOW_LABEL]: name } };
    const list = <T>(type: ResourceType<T>) =>
      informers.informer(type).lister.list({ namespace, selector });
    const pods = this.pods().lister.list({ namespace, selector });
    const created = new Map(
      [...KINDS.flatMap(list), ...pods].map((object) => [
        object.metadata.labels?.[CONTROLLED_BY],
        object as Stored,
      ]),
    );

    const nodes = list(WorkflowNodes).map((listed) => this.ownNodes.latest(listed));
    const { results, hasAllResults } = await this.readResults(nodes, pods);
    const states = new Map(
      nodes.map((node): [string, NodeState] => {
        const nodeName = node.metadata.name;
        const branches = getBranches(node, results.get(nodeName));
        return [nodeName, { node, created: created.get(nodeName), branches }];
      }),
    );

    const plan = planWorkflow({
      workflow: workflow.spec,
      uid: workflow.metadata.uid,
      steps: [...states.values()].map(({ node }) => getStep(node)),
      work: new Map([...states].map(([nodeName, state]) => [nodeName, getWork(state)])),
      isAborted: workflow.metadata.annotations?.[ABORT] === "true",
      nowMs: clock.now(),
    });
    await this.applyPlan(workflow, plan, states);
    if (plan.steps.some(({ end }) => end === "Aborted")) await this.markAborted(workflow);

    const status = computeStatus(workflow, plan, states.get(plan.entry.name)?.node, clock.now());
    if (!semanticEqual(status, workflow.status ?? {})) {
      await api
        .patch(
          Workflows,
          name,
          { type: "merge", body: { status } },
          { namespace, subresource: "status" },
        )
        .catch(ignoreMissing);
    }

    const waitsMs = [
      plan.nextMs === undefined ? undefined : plan.nextMs - clock.now(),
      hasAllResults ? undefined : LOG_RETRY_MS,
    ].filter((waitMs) => waitMs !== undefined);
    return waitsMs.length > 0 ? { requeueAfterMs: Math.min(...waitsMs) } : undefined;
  }

  /**
   * Annotates a Workflow as aborted. An aborted Workflow is also Accomplished. As in Chaos Mesh,
   * the annotation shows that a status check has aborted it.
   */
  private async markAborted({
    metadata: { name, namespace, annotations },
  }: Stored<WorkflowObject>): Promise<void> {
    if (annotations?.[ABORT] === "true") return;
    const body = { metadata: { annotations: { [ABORT]: "true" } } };
    await this.deps.api
      .patch(Workflows, name, { type: "merge", body }, { namespace })
      .catch(ignoreMissing);
  }

  private async applyPlan(
    workflow: Stored<WorkflowObject>,
    plan: WorkflowPlan,
    states: ReadonlyMap<string, NodeState>,
  ): Promise<void> {
    const { api, clock } = this.deps;
    const getState = ({ name }: Step) => states.get(name)!;

    for (const planned of plan.steps) {
      if (planned.step.end) continue;
      const state = getState(planned.step);
      const status = nodeStatus(state, planned);
      if (!semanticEqual(status, state.node.status ?? {})) await this.writeNode(state.node, status);
    }

    for (const slot of plan.begin) {
      const parent = slot.parent && getState(slot.parent).node;
      const owner = parent
        ? controllerRef(WorkflowNodes, parent)
        : controllerRef(Workflows, workflow);
      const metadata = this.buildMetadata(
        workflow,
        slot.name,
        owner,
        parent?.metadata.name ?? workflow.metadata.name,
      );
      const spec = nodeSpec(workflow.spec, workflow.metadata.name, slot, clock.now());
      await api.create(WorkflowNodes, { metadata, spec }).catch(ignoreExisting);
    }

    for (const step of plan.start) await this.createWork(workflow, getState(step).node);

    for (const step of plan.stop) {
      const { node, created } = getState(step);
      if (!created) continue;
      const { kind, metadata } = created;
      const type = KINDS.find((each) => each.kind === (kind ?? node.status?.chaosResource?.kind))!;
      if (!metadata.deletionTimestamp) {
        await api
          .delete(type, metadata.name, { namespace: metadata.namespace })
          .catch(ignoreMissing);
      }
    }
  }

  /**
   * Creates the fault, schedule, status check or pod of a node. It has the name of the node, so
   * that there is only one.
   */
  private async createWork(
    workflow: Stored<WorkflowObject>,
    node: Stored<WorkflowNodeObject>,
  ): Promise<void> {
    const { api, events } = this.deps;
    const { name } = node.metadata;
    const { type, task, statusCheck, schedule } = node.spec;
    const metadata = this.buildMetadata(workflow, name, controllerRef(WorkflowNodes, node), name);

    if (type === "Task") {
      assert(task, "a validated step of type Task has a task");
      const pod = {
        metadata: { ...metadata, labels: { ...task.labels, ...metadata.labels } },
        spec: taskPodSpec(task),
      } as Pod;
      await api.create(Pods, pod).catch(ignoreExisting);
      return;
    }

    const resource = KINDS.find(({ kind }) => kind === type)!;
    const spec = statusCheck ?? schedule ?? node.spec[faultKind(type).field];
    await api.create(resource, { metadata, spec } as KubeObject).catch(ignoreExisting);

    events.event(
      node,
      "Normal",
      "ChaosCustomResourceCreated",
      `Create CustomResource ${resource.kind} ${name}`,
    );
    await this.writeNode(node, {
      ...node.status,
      chaosResource: { apiGroup: getApiVersion(resource), kind: resource.kind, name },
    });
  }

  private buildMetadata(
    { metadata }: Stored<WorkflowObject>,
    name: string,
    owner: ReturnType<typeof controllerRef>,
    controlledBy: string,
  ) {
    const labels = { [WORKFLOW_LABEL]: metadata.name, [CONTROLLED_BY]: controlledBy };
    return { name, namespace: metadata.namespace, labels, ownerReferences: [owner] };
  }

  private async writeNode(
    node: Stored<WorkflowNodeObject>,
    status: WorkflowNodeStatus,
  ): Promise<void> {
    const { name, namespace } = node.metadata;
    const options = { namespace, subresource: "status" };
    const written = await this.deps.api
      .patch(WorkflowNodes, name, { type: "merge", body: { status } }, options)
      .catch(ignoreMissing);
    if (written) this.ownNodes.mutation(written);
  }

  /**
   * Reads the exit codes and logs of terminated tasks whose nodes don't have them yet, by node
   * name. A log that can't be read must not block the rest of the workflow, because one of its
   * faults may be the cause and must still be healed at its deadline.
   */
  private async readResults(
    nodes: readonly Stored<WorkflowNodeObject>[],
    pods: readonly Stored<Pod>[],
  ): Promise<{ results: Map<string, TaskResult>; hasAllResults: boolean }> {
    const waiting = new Set(nodes.filter(awaitsResult).map(({ metadata }) => metadata.name));
    const results = new Map<string, TaskResult>();
    let hasAllResults = true;

    for (const { metadata, status, spec } of pods) {
      const node = metadata.name; // see createWork
      const [container] = spec.containers;
      if (!container || !waiting.has(node)) continue;

      const exitCode = status?.containerStatuses?.[0]?.state?.terminated?.exitCode;
      if (exitCode === undefined) {
        // The pod was rejected or evicted before its container ran.
        if (status?.phase === "Failed") results.set(node, { exitCode: NO_EXIT_CODE, stdout: "" });
        continue;
      }

      try {
        const log = await this.deps.requests.readLog(
          metadata.namespace,
          metadata.name,
          container.name,
        );
        results.set(node, { exitCode, stdout: log.trim() });
      } catch (error) {
        this.deps.log.warn("can't read the log of a task", {
          pod: objectKey(metadata),
          error: errorMessage(error),
        });
        hasAllResults = false;
      }
    }

    return { results, hasAllResults };
  }
}

/**
 * Builds the status of a Workflow.
 * @param root the entry node
 */
function computeStatus(
  { status = {} }: WorkflowObject,
  { entry: { name, step } }: WorkflowPlan,
  root: WorkflowNodeObject | undefined,
  nowMs: number,
): WorkflowStatus {
  if (!root) return status;
  const startTime = status.startTime ?? root.spec.startTime;
  const accomplished = {
    type: "Accomplished",
    status: step?.end ? "True" : "False",
    reason: "",
  } as const;
  return {
    entryNode: name,
    startTime,
    ...(step?.end ? { endTime: status.endTime ?? rfc3339(nowMs) } : {}),
    conditions: [{ type: "Scheduled", status: "True", reason: "", startTime }, accomplished],
  };
}

const ignoreExisting = (error: unknown): undefined => {
  if (!isAlreadyExists(error)) throw error;
};

const ignoreMissing = (error: unknown): undefined => {
  if (!isNotFound(error)) throw error;
};
