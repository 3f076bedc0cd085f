import {
  isPodAvailable,
  isPodReady,
  isPodTerminal,
  isPodTerminating,
  type PersistentVolumeClaim,
  type Pod,
  Pods,
  type PodTemplateSpec,
  type StatefulSet,
  type Stored,
} from "@flotilla/api";
import { isNonEmpty } from "@flotilla/base";
import { omitEmpty } from "@flotilla/controller";
import { buildClaims, isStale, planClaimOwners } from "./claims.ts";
import {
  getRevision,
  isInOrdinalRange,
  parseOrdinal,
  startOrdinal,
  statefulPod,
  withIdentity,
} from "./identity.ts";

export interface Revision {
  name: string;
  template: PodTemplateSpec;
}

export interface StatefulSetView {
  set: StatefulSet;
  /** Pods that the StatefulSet owns. */
  pods: Stored<Pod>[];
  claim(name: string): Stored<PersistentVolumeClaim> | undefined;
  /** The revisions before and after the current update. */
  current: Revision;
  update: Revision;
  nowMs: number;
}

export type Step =
  /**
   * Creates a pod, after creating its missing claims. It fails if some are `terminating`, since the
   * pod could never start with them.
   */
  | { kind: "create"; pod: Pod; claims: PersistentVolumeClaim[]; terminating: string[] }
  /** Creates claims that were deleted although the pod needs them. */
  | { kind: "claims"; pod: Pod; claims: PersistentVolumeClaim[] }
  | { kind: "delete"; pod: Stored<Pod> }
  /** Corrects labels or volumes that don't match the pod's ordinal. */
  | { kind: "update"; pod: Pod }
  /** Sets the owners of the claim as the retention policy requires. */
  | { kind: "claim-owners"; pod: Pod; claim: PersistentVolumeClaim };

export type StatefulSetStatus = NonNullable<StatefulSet["status"]>;

export interface StatefulSetPlan {
  /**
   * Phases are executed sequentially. With the policy Parallel, the steps of one phase can run
   * concurrently.
   */
  phases: Step[][];
  status: StatefulSetStatus;
  /**
   * Whether a claim still belongs to an earlier pod of the same name, so that another
   * reconciliation is needed.
   */
  waitsForClaim: boolean;
}

/**
 * Plans one reconciliation of a StatefulSet, like upstream's stateful_set_control. With
 * OrderedReady, each pod waits until all pods before it are available, so at most one step changes
 * pods.
 */
export function planStatefulSet(view: StatefulSetView): StatefulSetPlan {
  const { set, pods } = view;
  const plan: StatefulSetPlan = { phases: [], status: computeStatus(view), waitsForClaim: false };
  if (set.metadata.deletionTimestamp !== undefined) return plan;
  const ordered = set.spec?.podManagementPolicy !== "Parallel";
  const replicas = Array.from({ length: set.spec?.replicas ?? 1 }, (_, i) =>
    slot(view, startOrdinal(set) + i),
  );
  const condemned = pods
    .filter((pod) => !isInOrdinalRange(set, parseOrdinal(pod)))
    .sort((a, b) => parseOrdinal(b) - parseOrdinal(a));

  const replicaSteps: Step[] = [];
  plan.phases.push(replicaSteps);
  for (const replica of replicas) {
    const { steps, blocked } = processReplica(view, replica, ordered, plan);
    replicaSteps.push(...steps);
    if (blocked && ordered) return plan;
  }
  plan.phases.push(condemned.flatMap((pod) => claimOwnerSteps(view, pod)));
  const toDelete = condemned.filter((pod) => !isPodTerminating(pod));
  if (ordered && isNonEmpty(condemned)) {
    // The pod with the highest ordinal is deleted first. If it is broken, it is only deleted if no
    // pod with a lower ordinal is broken, too, because that may indicate a larger problem.
    const [last] = condemned;
    const broken = [...condemned].reverse().find((pod) => isUnavailable(view, pod));
    const waits = isPodTerminating(last) || (isUnavailable(view, last) && last !== broken);
    plan.phases.push(waits ? [] : [{ kind: "delete", pod: last }]);
    return plan;
  }
  plan.phases.push(toDelete.map((pod) => ({ kind: "delete", pod })));
  const deleted = new Set(
    replicaSteps.filter((step) => step.kind === "delete").map(({ pod }) => pod),
  );
  plan.phases.push(rollingUpdate(view, replicas, deleted).map((pod) => ({ kind: "delete", pod })));
  return plan;
}

type Slot = { pod: Stored<Pod>; exists: true } | { pod: Pod; exists: false };

function slot(view: StatefulSetView, ordinal: number): Slot {
  const pod = view.pods.find((p) => parseOrdinal(p) === ordinal);
  return pod
    ? { pod, exists: true }
    : { pod: statefulPod(view.set, ordinal, revisionFor(view, ordinal)), exists: false };
}

/**
 * Returns the revision for a new pod. A pod below the partition is recreated with its old revision.
 */
function revisionFor({ set, pods, current, update }: StatefulSetView, ordinal: number): Revision {
  const { type = "RollingUpdate", rollingUpdate } = set.spec?.updateStrategy ?? {};
  if (type !== "RollingUpdate") return update;
  const kept = rollingUpdate
    ? (rollingUpdate.partition ?? 0)
    : pods.filter((p) => isAlive(p) && getRevision(p) === current.name).length;
  return ordinal < startOrdinal(set) + kept ? current : update;
}

/** Returns the steps for one desired pod, and whether the pods after it must wait. */
function processReplica(
  view: StatefulSetView,
  { pod, exists }: Slot,
  ordered: boolean,
  plan: StatefulSetPlan,
): { steps: Step[]; blocked: boolean } {
  const { set } = view;
  // This includes pods that have succeeded, since a node restart can terminate pods with any exit
  // code.
  if (exists && isPodTerminal(pod)) {
    return { steps: isPodTerminating(pod) ? [] : [{ kind: "delete", pod }], blocked: true };
  }

  const missing = buildClaims(set, pod).filter((claim) => !view.claim(claim.metadata.name));
  if (!exists) {
    const existing = buildClaims(set, pod)
      .map((claim) => view.claim(claim.metadata.name))
      .filter((claim) => claim !== undefined);
    const stale = existing.some((claim) => isStale(claim, Pods, pod));
    if (stale) plan.waitsForClaim = true;
    const terminating = existing
      .filter(({ metadata }) => metadata.deletionTimestamp)
      .map(({ metadata }) => metadata.name);
    return {
      steps: stale ? [] : [{ kind: "create", pod, claims: missing, terminating }],
      blocked: true,
    };
  }

  const steps: Step[] = [];
  if ((pod.status?.phase ?? "Pending") === "Pending" && missing.length > 0) {
    steps.push({ kind: "claims", pod, claims: missing });
  }
  if (ordered && isUnavailable(view, pod)) return { steps, blocked: true };

  const corrected = withIdentity(set, pod);
  const ownerSteps = claimOwnerSteps(view, pod);
  // Upstream also writes the pod when its claims get other owners, and so the StatefulSet has an
  // event about it.
  if (corrected !== pod || ownerSteps.length > 0) {
    ownerSteps.push({ kind: "update", pod: corrected });
  }
  return { steps: [...steps, ...ownerSteps], blocked: false };
}

function claimOwnerSteps(view: StatefulSetView, pod: Pod): Step[] {
  const steps: Step[] = [];
  for (const desired of buildClaims(view.set, pod)) {
    const claim = view.claim(desired.metadata.name);
    const ownerReferences = claim && planClaimOwners(view.set, pod, claim);
    if (!ownerReferences) continue;
    steps.push({
      kind: "claim-owners",
      pod,
      claim: { ...claim, metadata: { ...claim.metadata, ownerReferences } },
    });
  }
  return steps;
}

/**
 * Returns the pods of an old revision that may be deleted now, from the highest ordinal down to the
 * partition.
 */
function rollingUpdate(
  view: StatefulSetView,
  replicas: Slot[],
  deleted: ReadonlySet<Pod>,
): Stored<Pod>[] {
  const { type = "RollingUpdate", rollingUpdate: rolling } = view.set.spec?.updateStrategy ?? {};
  if (type !== "RollingUpdate") return [];
  for (const { pod, exists } of replicas.slice(rolling?.partition ?? 0).reverse()) {
    const absent = !exists || deleted.has(pod);
    if (!absent && !isPodTerminating(pod) && getRevision(pod) !== view.update.name) return [pod];
    // Pods are updated one at a time. The next one must wait until this one is available.
    if (absent || isUnavailable(view, pod)) return [];
  }
  return [];
}

const isAlive = (pod: Pod): boolean => !isPodTerminating(pod);
const isRunningAndReady = (pod: Pod): boolean => pod.status?.phase === "Running" && isPodReady(pod);
const isAvailable = ({ set, nowMs }: StatefulSetView, pod: Pod): boolean =>
  isRunningAndReady(pod) && isPodAvailable(pod, set.spec?.minReadySeconds ?? 0, nowMs);
const isUnavailable = (view: StatefulSetView, pod: Pod): boolean =>
  isPodTerminating(pod) || !isAvailable(view, pod);

function computeStatus(view: StatefulSetView): StatefulSetStatus {
  const { set, pods, current, update } = view;
  const count = (predicate: (pod: Pod) => boolean) => pods.filter(predicate).length;
  const counts = {
    replicas: pods.length,
    readyReplicas: count(isRunningAndReady),
    currentReplicas: count((pod) => isAlive(pod) && getRevision(pod) === current.name),
    updatedReplicas: count((pod) => isAlive(pod) && getRevision(pod) === update.name),
  };

  const desired = set.spec?.replicas ?? 1;
  const { type = "RollingUpdate" } = set.spec?.updateStrategy ?? {};
  const complete =
    type === "RollingUpdate" &&
    [counts.replicas, counts.readyReplicas, counts.updatedReplicas].every((n) => n === desired);

  return {
    replicas: counts.replicas,
    availableReplicas: count((pod) => isAvailable(view, pod)),
    ...omitEmpty({
      observedGeneration: set.metadata.generation,
      readyReplicas: counts.readyReplicas,
      currentReplicas: complete ? counts.updatedReplicas : counts.currentReplicas,
      updatedReplicas: counts.updatedReplicas,
      currentRevision: complete ? update.name : current.name,
      updateRevision: update.name,
      conditions: set.status?.conditions,
    }),
    collisionCount: set.status?.collisionCount ?? 0,
  };
}
