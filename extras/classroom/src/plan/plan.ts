import { getControllerRef, type StatefulSet, type Stored } from "@flotilla/api";
import { type StatusCondition, withCondition } from "@flotilla/controller";
import {
  type Classroom,
  type ClassroomStatus,
  clusterName,
  LAST_USED,
  SPEC_HASH,
  type StudentCluster,
} from "../types.ts";
import type { ClusterObjects } from "./template.ts";

export interface ClassroomView {
  classroom: Stored<Classroom>;
  /** All StatefulSets in the namespace, including those that the classroom doesn't own. */
  sets: readonly Stored<StatefulSet>[];
  /** Renders the objects of a student's cluster. */
  renderObjects: (student: string) => ClusterObjects;
  /** How many labs of the classroom a student has completed. */
  labsDone: (student: string) => number;
  idleTimeoutMs: number;
  nowMs: number;
}

/** A cluster to apply. */
export interface ClusterWrite extends ClusterObjects {
  replicas: 0 | 1;
  /** The event to record. Undefined if the change isn't visible to users. */
  event?: { reason: "Created" | "Woken" | "Paused"; message: string };
}

export interface ClassroomPlan {
  write: ClusterWrite[];
  /** Names of clusters whose students have left. */
  remove: string[];
  status: ClassroomStatus;
  /** Time until the next cluster reaches its idle timeout. */
  requeueAfterMs?: number;
}

/**
 * Plans one reconciliation of a Classroom: each student has a cluster, which runs if it was used
 * within the idle timeout. A new cluster only starts when its student first opens the dashboard, so
 * forty students don't start forty clusters at once.
 */
export function planClassroom(view: ClassroomView): ClassroomPlan {
  const { classroom, sets, nowMs } = view;
  const students = [...new Set(classroom.spec.students)];
  const isOwned = (set: StatefulSet) => getControllerRef(set)?.uid === classroom.metadata.uid;
  const desired = new Set(students.map((student) => clusterName(classroom.metadata.name, student)));
  const remove = sets
    .filter((set) => isOwned(set) && !desired.has(set.metadata.name))
    .map((set) => set.metadata.name);

  const write: ClusterWrite[] = [];
  const clusters: StudentCluster[] = [];
  const conflicts: string[] = [];
  const leftMs: number[] = [];
  for (const student of students) {
    const objects = view.renderObjects(student);
    const set = sets.find(({ metadata }) => metadata.name === objects.name);
    if (set && !isOwned(set)) {
      conflicts.push(objects.name);
      continue;
    }

    const useLeftMs = classroom.spec.paused
      ? 0
      : (lastUse(set) ?? Number.NEGATIVE_INFINITY) + view.idleTimeoutMs - nowMs;
    const replicas = useLeftMs > 0 ? 1 : 0;
    if (replicas === 1) leftMs.push(useLeftMs);

    const isCurrent =
      set?.metadata.annotations?.[SPEC_HASH] === objects.hash && set.spec?.replicas === replicas;
    if (!isCurrent) {
      write.push({ ...objects, replicas, ...planEvent(classroom, student, set, replicas) });
    }
    clusters.push({
      student,
      cluster: objects.name,
      phase: computePhase(set, replicas),
      ...(set?.metadata.annotations?.[LAST_USED] && {
        lastUsed: set.metadata.annotations[LAST_USED],
      }),
      labsDone: view.labsDone(student),
    });
  }

  return {
    write,
    remove,
    status: {
      observedGeneration: classroom.metadata.generation,
      total: clusters.length,
      running: clusters.filter(({ phase }) => phase === "Running").length,
      clusters,
      conditions: withCondition(
        classroom.status?.conditions ?? [],
        readiness(conflicts, write.length + remove.length),
        nowMs,
      ),
    },
    ...(leftMs.length > 0 && { requeueAfterMs: Math.min(...leftMs) }),
  };
}

function lastUse(set: StatefulSet | undefined): number | undefined {
  const atMs = Date.parse(set?.metadata.annotations?.[LAST_USED] ?? "");
  return Number.isNaN(atMs) ? undefined : atMs;
}

function computePhase(set: StatefulSet | undefined, replicas: number): StudentCluster["phase"] {
  if (replicas === 0) return "Paused";
  return set?.status?.readyReplicas === 1 ? "Running" : "Starting";
}

function planEvent(
  classroom: Classroom,
  student: string,
  set: StatefulSet | undefined,
  replicas: number,
): Pick<ClusterWrite, "event"> {
  if (!set) return { event: { reason: "Created", message: `Created the cluster of ${student}` } };
  if (set.spec?.replicas === replicas) return {};
  if (replicas === 1) {
    return { event: { reason: "Woken", message: `Resumed the cluster of ${student}` } };
  }
  const why = classroom.spec.paused
    ? "the classroom is paused"
    : `unused for ${classroom.spec.idleTimeout}`;
  return { event: { reason: "Paused", message: `Paused the cluster of ${student}: ${why}` } };
}

/**
 * Returns the condition that says whether the classroom is ready.
 * @param changes the number of clusters that this plan applies or deletes
 */
function readiness(conflicts: readonly string[], changes: number): StatusCondition {
  if (conflicts.length > 0) {
    const message = `There are other StatefulSets with these names: ${conflicts.join(", ")}. Rename the classroom or the students`;
    return { type: "Ready", status: "False", reason: "NameTaken", message };
  }
  if (changes > 0) {
    return {
      type: "Ready",
      status: "False",
      reason: "Changing",
      message: "Clusters are being written",
    };
  }
  return {
    type: "Ready",
    status: "True",
    reason: "ClustersExist",
    message: "Each student has a cluster",
  };
}
