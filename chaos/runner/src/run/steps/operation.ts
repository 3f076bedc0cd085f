import { isPodReady, type Pod, type Stored } from "@flotilla/api";
import { isHollow } from "@flotilla/api/hollow.ts";
import {
  durationToMs,
  type FaultContext,
  findWorkload,
  formatWorkload,
  getPodId,
  isWorkloadKind,
  NOTHING_HIT,
  NoTargetError,
  OPERATION,
  type Operation,
  podTargets,
  roleReferences,
  type WorkloadRef,
} from "@flotilla/chaos-experiment";
import { FAULTS } from "@flotilla/faults";
import { parseObjects } from "@flotilla/kubectl/objects/files.ts";
import type { Impact } from "../../measure/verdict.ts";
import { evictPods, listDrainedPods, requireControllers } from "../../operations/evict.ts";
import { findServedKind } from "../../operations/kinds.ts";
import {
  rollOut,
  rollOutBrokenVersion,
  scaleDown,
  waitForRollout,
} from "../../operations/rollout.ts";
import { BlockedError, type OperationDeps } from "../../operations/wait.ts";
import { LeasedFault } from "../leased-fault.ts";
import type { StepDeps } from "./deps.ts";
import { searchTargets } from "./fault.ts";

/** The part of an operation that concerns one workload, pod or node. */
interface Part {
  /** Identifies the target, like the `id` of an injection. */
  id: string;
  what: string;
  /** The pods that this part evicts. */
  pods?: readonly Stored<Pod>[];
  /** Whether there is nothing to do. */
  isEmpty?: boolean;
  run(): Promise<void>;
}

type Deps = StepDeps & OperationDeps;

/**
 * Runs an operation on its targets. One that is blocked is reported as a problem.
 * @throws NoTargetError, UnresolvedRoleError
 */
export async function runOperation(operation: Operation, stepDeps: StepDeps): Promise<Impact[]> {
  const timeoutMs = durationToMs(operation.timeout);
  const deps: Deps = { ...stepDeps, api: stepDeps.requests.api, timeoutMs };
  const { action, manifests } = operation;
  if (manifests) return [await perform(await planApply(manifests, deps), operation, deps)];

  const roles = roleReferences(OPERATION.schema, operation).map(({ name }) => name);
  if (action === "drain" || action === "maintenance") {
    const nodes = await searchTargets(roles, deps, (context) => chooseNodes(operation, context));
    return drainInTurn(nodes, operation, deps);
  }

  if (action === "broken-rollout") await deps.control.ensurePauseImage();
  const pods = await searchTargets(roles, deps, (context) => choosePods(operation, context));
  const parts =
    action === "evict"
      ? pods.map((pod) => planEviction(pod, deps))
      : listWorkloads(pods).map((ref) => planChange(ref, operation, deps));

  // Each part must have undone its change before an error ends the step.
  const results = await Promise.allSettled(parts.map((part) => perform(part, operation, deps)));
  return results.map((result) => {
    if (result.status === "rejected") throw result.reason;
    return result.value;
  });
}

function choosePods({ selector = {}, ...choice }: Operation, context: FaultContext): Stored<Pod>[] {
  return podTargets({ ...choice, selector }, context, "Running").map(({ pod, component }) => {
    if (component) throw new NoTargetError(`${getPodId(pod)} is a static pod`);
    return pod;
  });
}

function chooseNodes(operation: Operation, context: FaultContext): string[] {
  if (operation.nodes) return operation.nodes;
  if (operation.selector) {
    return [
      ...new Set(
        choosePods(operation, context)
          .map(({ spec }) => spec.nodeName)
          .filter((node) => node !== undefined),
      ),
    ];
  }

  const workers = context.nodeStatuses.filter(({ name, role, state }) => {
    const node = context.nodes.find(({ metadata }) => metadata.name === name);
    return role === "worker" && state === "running" && node && !isHollow(node);
  });
  if (workers.length === 0) throw new NoTargetError("no worker is running");
  return workers.map(({ name }) => name);
}

function listWorkloads(pods: readonly Stored<Pod>[]): WorkloadRef[] {
  const refs = pods.map((pod) => {
    const ref = findWorkload(pod);
    if (ref) return ref;
    throw new NoTargetError(`${getPodId(pod)} belongs to no Deployment, StatefulSet or DaemonSet`);
  });
  return [...new Map(refs.map((ref) => [JSON.stringify(ref), ref])).values()];
}

const planEviction = (pod: Stored<Pod>, deps: Deps): Part => ({
  id: getPodId(pod),
  what: `pod ${getPodId(pod)}`,
  pods: [pod],
  run: () => evictPods([pod], deps),
});

function planChange(ref: WorkloadRef, { action, images, container }: Operation, deps: Deps): Part {
  const run = () => {
    if (action === "rollout") return rollOut(ref, images, deps);
    return action === "scale-down"
      ? scaleDown(ref, deps)
      : rollOutBrokenVersion(ref, container, deps);
  };
  return { id: `${ref.namespace}/${ref.name}`, what: formatWorkload(ref), run };
}

/**
 * Plans the equivalent of `kubectl apply --server-side --force-conflicts` and `kubectl rollout
 * status`.
 */
async function planApply(files: readonly string[], deps: Deps): Promise<Part> {
  const { applyManifests } = deps;
  const what = files.join(", ");
  if (applyManifests) return { id: "manifests", what, run: () => applyManifests(deps) };

  const kinds = await deps.requests.discoverKinds();
  const objects = files.flatMap((source) =>
    parseObjects({ source, text: deps.readFile(source).toString() }).map((object) => {
      const type = findServedKind(kinds, object);
      if (!type) throw new Error(`${source}: the cluster has no kind ${object.kind}`);
      const { name = "", namespace = "default" } = object.metadata ?? {};
      return { object, type, name, namespace };
    }),
  );

  async function run() {
    const changed: WorkloadRef[] = [];
    for (const { object, type, name, namespace } of objects) {
      const options = { ...(type.namespaced && { namespace }), fieldManager: "flotilla-chaos" };
      await deps.api.patch(
        type,
        name,
        { type: "apply", body: object },
        { ...options, force: true },
      );
      if (type.group === "apps" && isWorkloadKind(type.kind)) {
        changed.push({ kind: type.kind, namespace, name });
      }
    }
    for (const ref of changed) await waitForRollout(ref, deps);
  }

  return { id: "manifests", what, isEmpty: objects.length === 0, run };
}

/**
 * Drains nodes one after another. Like the tools that patch nodes, it only waits for what the
 * budgets make it wait for.
 */
async function drainInTurn(
  nodes: readonly string[],
  operation: Operation,
  deps: Deps,
): Promise<Impact[]> {
  const { api, clock, control, owner, signal } = deps;
  const impacts: Impact[] = [];
  let isBlocked = false;
  const report: Deps["report"] = (problem) => {
    isBlocked = true;
    deps.report(problem);
  };

  for (const node of nodes) {
    if (isBlocked || signal.aborted) break;
    const fault = { kind: { $case: "cordon", value: { node } } } as const;
    const cordon = await LeasedFault.begin(control, clock, fault, owner);
    try {
      const pods = await listDrainedPods(api, node, operation.onlyNamespaces);
      const run = async () => {
        requireControllers(pods);
        await evictPods(pods, deps);
      };
      const part = { id: node, what: node, pods, isEmpty: pods.length === 0, run };
      impacts.push(await perform(part, operation, { ...deps, report }));
    } finally {
      await cordon.release();
    }
  }

  const effective = impacts.filter(({ tookEffect }) => tookEffect);
  return effective.length > 0 ? effective : impacts;
}

/**
 * Performs a part of an operation. For the measurements, it is a fault that lasts until it is
 * complete.
 */
async function perform(part: Part, operation: Operation, deps: Deps): Promise<Impact> {
  const action = operation.action === "maintenance" ? "drain" : operation.action;
  const { clock, progress, signal } = deps;
  const { id, what, pods = [] } = part;
  const { predicate = "" } = FAULTS[action];
  const impact = { what, tookEffect: true, delayMs: 0, healMs: 0 };
  if (part.isEmpty) return { ...impact, tookEffect: false, effect: "there was nothing to do" };

  const hits = { ...NOTHING_HIT, pods: pods.filter(isPodReady).map((pod) => pod.metadata.uid) };
  const run = async () => {
    await part.run();
    return { message: `${what} ${predicate}`, atMs: clock.now() };
  };
  const watched = await deps.onInjection({ id, what, hits, predicate, kind: "once", run });
  progress(`${action} of ${what} begins`, watched.injected(clock.now()));

  try {
    const { message } = await run();
    const effect = signal.aborted ? `the ${action} of ${what} was stopped` : message;
    if (signal.aborted) deps.report({ kind: "unproven", reason: effect });
    progress(effect);
    return { ...impact, effect };
  } catch (error) {
    if (!(error instanceof BlockedError)) throw error;
    const effect = `the ${action} of ${what} is blocked: ${error.message}`;
    deps.report({ kind: "unavailable", reason: effect, blocked: error.blocked });
    progress(effect);
    return { ...impact, effect };
  } finally {
    watched.healed();
  }
}
