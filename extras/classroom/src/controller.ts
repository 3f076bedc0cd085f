import {
  ConfigMaps,
  getControllerRef,
  ignoreNotFound,
  type KubeObject,
  type ResourceType,
  Secrets,
  Services,
  StatefulSets,
  type Stored,
} from "@flotilla/api";
import { type Clock, type Logger, parseDuration, type Random } from "@flotilla/base";
import {
  type ApiClient,
  type EventRecorder,
  type InformerFactory,
  splitKey,
} from "@flotilla/client";
import { controllerKey, Reconciler, selfKey, semanticEqual } from "@flotilla/controller";
import { type ClassroomPlan, type ClusterWrite, planClassroom } from "./plan/plan.ts";
import { type ClusterTemplate, clusterRenderer } from "./plan/template.ts";
import { labsDone } from "./results/progress.ts";
import { type Classroom, Classrooms, clusterName, STUDENT } from "./types.ts";

export interface ClassroomContext {
  clock: Clock;
  random: Random;
  log: Logger;
  client: ApiClient;
  informers: InformerFactory;
  recorder: EventRecorder;
  /** The only namespace in which Classrooms are reconciled. */
  namespace: string;
  template: ClusterTemplate;
  /** The secret from which all dashboard tokens are derived. */
  key: string;
}

const FIELD_MANAGER = "flotilla-classroom";
const KINDS: ResourceType[] = [ConfigMaps, Secrets, Services, StatefulSets];
/** Debounces events, since many clusters change together when a lesson starts or ends. */
const DEBOUNCE_MS = 500;

/**
 * Creates, pauses, resumes and deletes the clusters of each Classroom, as planned by
 * `planClassroom`.
 */
export function startClassroomController(context: ClassroomContext): Reconciler {
  const { client, clock, informers, namespace, template, key: tokenKey } = context;
  const classrooms = informers.informer(Classrooms, { namespace });
  const sets = informers.informer(StatefulSets, { namespace });
  const results = informers.informer(ConfigMaps, { namespace });

  const controller = new Reconciler(context, {
    name: "classroom",
    reads: [classrooms, sets, results],
    reconcile: async (key) => {
      const { name } = splitKey(key);
      const classroom = classrooms.lister.get(name, namespace);
      if (!classroom || classroom.metadata.deletionTimestamp) return undefined;

      const plan = planClassroom({
        classroom,
        sets: sets.lister.list({ namespace }),
        renderObjects: clusterRenderer(template, tokenKey, classroom),
        labsDone: (student) =>
          labsDone(
            results.lister.get(`${clusterName(name, student)}-results`, namespace),
            classroom.spec.labs,
          ),
        idleTimeoutMs: parseDuration(classroom.spec.idleTimeout)!,
        nowMs: clock.now(),
      });

      if (!semanticEqual(plan.status, classroom.status)) {
        const body = {
          metadata: { resourceVersion: classroom.metadata.resourceVersion },
          status: plan.status,
        };
        await client.patch(
          Classrooms,
          name,
          { type: "merge", body },
          { namespace, subresource: "status" },
        );
      }

      await applyPlan(context, classroom, plan);
      return plan.requeueAfterMs === undefined
        ? undefined
        : { requeueAfterMs: plan.requeueAfterMs };
    },
  });
  controller.watch(classrooms, selfKey);
  controller.watch(sets, controllerKey(Classrooms), { debounceMs: DEBOUNCE_MS });
  controller.watch(results, controllerKey(Classrooms), { debounceMs: DEBOUNCE_MS });
  return controller;
}

/**
 * Applies and deletes clusters. A failure to apply one cluster doesn't block the others.
 * @throws the first error
 */
async function applyPlan(
  context: ClassroomContext,
  classroom: Stored<Classroom>,
  plan: ClassroomPlan,
): Promise<void> {
  const { client, recorder, namespace } = context;

  const errors: unknown[] = [];
  for (const cluster of plan.write) {
    try {
      await write(context, classroom, cluster);
      if (cluster.event) {
        recorder.event(classroom, "Normal", cluster.event.reason, cluster.event.message);
      }
    } catch (error) {
      recorder.event(
        classroom,
        "Warning",
        "FailedWrite",
        `Could not write the cluster ${cluster.name}: ${(error as Error).message}`,
      );
      errors.push(error);
    }
  }

  for (const name of plan.remove) {
    for (const type of KINDS) {
      const object = await client.get(type, name, { namespace }).catch(ignoreNotFound);
      if (!object || !isPartOfCluster(object, classroom)) continue;
      await client
        .delete(type, name, { namespace, preconditions: { uid: object.metadata.uid } })
        .catch(ignoreNotFound);
    }
    recorder.event(classroom, "Normal", "Removed", `Removed the cluster ${name}`);
  }

  if (errors.length > 0) throw errors[0];
}

/**
 * Returns whether the controller created an object for a student's cluster. The results ConfigMap
 * of "ana" doesn't belong to the cluster of "ana-results".
 */
function isPartOfCluster(object: KubeObject, { metadata }: Stored<Classroom>): boolean {
  const student = object.metadata.labels?.[STUDENT] ?? "";
  return (
    getControllerRef(object)?.uid === metadata.uid &&
    object.metadata.name === clusterName(metadata.name, student)
  );
}

async function write(
  { client, namespace }: ClassroomContext,
  classroom: Stored<Classroom>,
  cluster: ClusterWrite,
): Promise<void> {
  const writes = objectsToApply(cluster).map((object) => {
    const type = KINDS.find(({ kind }) => kind === object.kind);
    if (!type) {
      throw new Error(
        `the template of clusters has a ${object.kind}, which a Classroom can't create`,
      );
    }
    const { name } = object.metadata;
    if (!name) throw new Error(`the template of clusters has a ${object.kind} without a name`);
    return { type, name, object };
  });
  for (const { type, name } of writes) {
    const existing = await client.get(type, name, { namespace }).catch(ignoreNotFound);
    if (existing && !isPartOfCluster(existing, classroom)) {
      throw new Error(
        `the ${type.kind} ${name} already exists; rename the classroom or the student`,
      );
    }
  }
  for (const { type, name, object } of writes) {
    const options = { namespace, fieldManager: FIELD_MANAGER, force: true };
    await client.patch(type, name, { type: "apply", body: object }, options);
  }
}

/**
 * Returns a cluster's objects in the order in which they are applied. The StatefulSet comes last,
 * because its pod needs the others.
 */
function objectsToApply({ objects, replicas }: ClusterWrite): KubeObject[] {
  const others = objects.filter(({ kind }) => kind !== "StatefulSet");
  const sets = objects.filter(({ kind }) => kind === "StatefulSet");
  return [
    ...others,
    ...sets.map((set) => ({ ...set, spec: { ...(set["spec"] as object), replicas } })),
  ];
}
