import { type Int64, type KubeObject, type Namespaced, resourceType } from "@flotilla/api";
import type { StatusCondition } from "@flotilla/controller";

/**
 * A cluster for each student of a class. deploy/helm/flotilla/crds/classrooms.yaml describes the
 * fields.
 */
export interface Classroom extends Namespaced<KubeObject> {
  spec: {
    students: string[];
    controlPlanes: number;
    workers: number;
    /**
     * Numbers or names of the labs that the students have to do. If the list is empty, all labs
     * count.
     */
    labs?: string[];
    /** The version of each student's link, 0 if missing. Changing it revokes the link. */
    linkVersions?: Record<string, number>;
    /** How long a cluster may be unused before it is paused, such as "30m". */
    idleTimeout: string;
    /** Pauses all clusters, including those in use. */
    paused?: boolean;
  };
  status?: ClassroomStatus;
}

export interface ClassroomStatus {
  observedGeneration?: Int64;
  /** The number of clusters, and how many of them are ready. */
  total: number;
  running: number;
  clusters: StudentCluster[];
  conditions: StatusCondition[];
}

export interface StudentCluster {
  student: string;
  /** The name of the cluster's StatefulSet and of its other objects. */
  cluster: string;
  phase: "Paused" | "Starting" | "Running";
  lastUsed?: string;
  /** How many of the classroom's labs the student has completed. */
  labsDone: number;
}

export const Classrooms = resourceType<Classroom>(
  "flotilla.dev",
  "v1alpha1",
  "classrooms",
  "Classroom",
);

/** Labels of everything that belongs to the cluster of a student. */
export const CLASSROOM = "flotilla.dev/classroom";
export const STUDENT = "flotilla.dev/student";
/** StatefulSet annotation: when the student last used the cluster. */
export const LAST_USED = "flotilla.dev/last-used";
/** StatefulSet annotation: a hash of the cluster's rendered objects. */
export const SPEC_HASH = "flotilla.dev/spec-hash";
/**
 * Annotation of a pod template: the version of the student's link. A change restarts the pod, which
 * reads its token only once.
 */
export const LINK_VERSION = "flotilla.dev/link-version";

/**
 * Returns the name of a student's cluster, which is also the first label of its dashboard's
 * hostname.
 */
export const clusterName = (classroom: string, student: string): string =>
  `${classroom}-${student}`;
