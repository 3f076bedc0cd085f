import {
  FieldErrors,
  getControllerRef,
  isAlreadyExists,
  isNotFound,
  type KubeObject,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import { isNonEmpty, rfc3339 } from "@flotilla/base";
import {
  faultKind,
  planSchedule,
  type SchedulePlan,
  shortHash,
  validateSchedule,
} from "@flotilla/chaos-experiment";
import { splitKey } from "@flotilla/client";
import {
  controllerKey,
  controllerRef,
  MutationCache,
  Reconciler,
  type Result,
  selfKey,
  semanticEqual,
} from "@flotilla/controller";
import type { ControllerDeps } from "../deps.ts";
import { isFaultFinished, isWorkflowFinished } from "../finished.ts";
import {
  CHAOS_TYPES,
  type ChaosObject,
  chaosType,
  PAUSE,
  type Reference,
  type ScheduleObject,
  Schedules,
  type WorkflowObject,
  Workflows,
} from "../types.ts";

/**
 * How often to check whether a fault's duration has expired. No event reports this, because the
 * fault's object doesn't change.
 */
const POLL_INTERVAL_MS = 1000;
/** Label with the name of the Schedule that created the object. */
const MANAGED_BY = "managed-by";

type Child = ChaosObject | WorkflowObject;

/** Creates faults and workflows on a cron schedule. */
export class ScheduleController {
  private readonly deps: ControllerDeps;
  private readonly mutationCache: MutationCache<ScheduleObject>;
  /** The start time of the last warning, by Schedule UID and reason, to deduplicate events. */
  private readonly warned = new Map<string, Map<string, number>>();

  constructor(deps: ControllerDeps) {
    this.deps = deps;
    this.mutationCache = new MutationCache(deps.informers.informer(Schedules));
  }

  start(signal: AbortSignal): Reconciler {
    const { informers } = this.deps;
    const schedules = informers.informer(Schedules);
    const children = [...CHAOS_TYPES.values(), Workflows].map((type) =>
      informers.informer<KubeObject>(type as ResourceType),
    );
    const reconciler = new Reconciler(this.deps, {
      name: Schedules.resource,
      workers: 2,
      reads: [schedules, ...children],
      reconcile: async (key) => {
        const { name, namespace } = splitKey(key);
        const schedule = schedules.lister.get(name, namespace);
        return schedule && !schedule.metadata.deletionTimestamp
          ? this.reconcile(this.mutationCache.latest(schedule))
          : undefined;
      },
    });
    reconciler.watch(schedules, selfKey);
    schedules.subscribe({ delete: ({ metadata }) => this.warned.delete(metadata.uid) });
    for (const child of children) reconciler.watch(child, controllerKey(Schedules));
    reconciler.start(signal);
    return reconciler;
  }

  private async reconcile(schedule: Stored<ScheduleObject>): Promise<Result> {
    const { clock, events } = this.deps;
    const { spec, metadata, status } = schedule;

    const errors = new FieldErrors();
    validateSchedule(spec, "spec", errors);
    if (!errors.empty) {
      events.event(
        schedule,
        "Warning",
        "Failed",
        errors.list.map(({ field, message }) => `${field}: ${message}`).join(", "),
      );
      return undefined;
    }

    const nowMs = clock.now();
    const paused = metadata.annotations?.[PAUSE] === "true";
    const { active, expired } = this.children(schedule, nowMs);
    await this.pause(schedule, active, paused);
    for (const child of expired) await this.remove(spec.type, child);
    if (paused) return this.write(schedule, active, status?.time);

    const plan = planSchedule(spec, Date.parse(status?.time ?? metadata.creationTimestamp), nowMs);
    const started = await this.startDue(schedule, plan, active);
    await this.write(
      schedule,
      started ? [...active, started] : active,
      started ? rfc3339(nowMs) : status?.time,
    );

    const waits = [
      plan.nextMs === undefined ? undefined : plan.nextMs - nowMs,
      active.length > 0 || started ? POLL_INTERVAL_MS : undefined,
    ].filter((waitMs) => waitMs !== undefined);
    return waits.length > 0 ? { requeueAfterMs: Math.min(...waits) } : undefined;
  }

  /** Starts the due run, unless the concurrency policy forbids it. */
  private async startDue(
    schedule: Stored<ScheduleObject>,
    plan: SchedulePlan,
    active: readonly Stored<Child>[],
  ): Promise<Stored<Child> | undefined> {
    const { dueMs, lateMs, tooMany } = plan;
    const latestMs = dueMs ?? lateMs;
    if (tooMany && latestMs !== undefined) {
      this.warnOnce(
        schedule,
        latestMs,
        "MissSchedule",
        "more than 100 starts were missed; is a clock wrong?",
      );
    }

    if (lateMs !== undefined) {
      const limit = `${schedule.spec.startingDeadlineSeconds} s, the startingDeadlineSeconds`;
      this.warnOnce(
        schedule,
        lateMs,
        "MissSchedule",
        `the start of ${rfc3339(lateMs)} is skipped, because it would be late by more than ${limit}`,
      );
    }

    if (dueMs === undefined) return undefined;
    if (schedule.spec.concurrencyPolicy === "Forbid" && isNonEmpty(active)) {
      this.warnOnce(
        schedule,
        dueMs,
        "Forbid",
        `${active[0].metadata.name} is still running, so this run is skipped`,
      );
      return undefined;
    }
    return this.create(schedule, dueMs);
  }

  private async create(
    schedule: Stored<ScheduleObject>,
    dueMs: number,
  ): Promise<Stored<Child> | undefined> {
    const { api, events } = this.deps;
    const { spec, metadata } = schedule;

    // The name is derived from the scheduled time, which makes creation idempotent.
    const name = `${metadata.name}-${shortHash(`${metadata.uid} ${dueMs}`)}`;
    const object = {
      metadata: {
        name,
        namespace: metadata.namespace,
        labels: { [MANAGED_BY]: metadata.name },
        ownerReferences: [controllerRef(Schedules, schedule)],
      },
      spec: spec[getSpecField(spec.type)],
    } as Child;

    try {
      const created = await api.create(getChildType(spec.type), object);
      events.event(schedule, "Normal", "Spawned", `Create new object: ${name}`);
      return created;
    } catch (error) {
      if (isAlreadyExists(error)) {
        return api.get(getChildType(spec.type), name, { namespace: metadata.namespace });
      }
      events.event(
        schedule,
        "Warning",
        "Failed",
        `Failed to create new object: ${(error as Error).message}`,
      );
      throw error;
    }
  }

  /**
   * Returns the schedule's active children, and the finished ones beyond historyLimit. As in Chaos
   * Mesh, the limit counts both, but active ones are never deleted.
   */
  private children(
    { metadata, spec }: Stored<ScheduleObject>,
    nowMs: number,
  ): { active: Stored<Child>[]; expired: Stored<Child>[] } {
    const { lister } = this.deps.informers.informer(getChildType(spec.type));
    const all = lister
      .list({ namespace: metadata.namespace })
      .filter((child) => getControllerRef(child)?.uid === metadata.uid);
    all.sort(
      (a, b) => Date.parse(b.metadata.creationTimestamp) - Date.parse(a.metadata.creationTimestamp),
    );
    const isFinished = (child: Child) =>
      spec.type === Workflows.kind
        ? isWorkflowFinished(child as WorkflowObject)
        : isFaultFinished(spec.type, child as Stored<ChaosObject>, nowMs);
    return {
      active: all.filter((child) => !isFinished(child)),
      expired: all.slice(spec.historyLimit ?? 0).filter(isFinished),
    };
  }

  /** Propagates the schedule's pause annotation to its active faults. Workflows can't be paused. */
  private async pause(
    schedule: ScheduleObject,
    active: readonly Stored<Child>[],
    paused: boolean,
  ): Promise<void> {
    const { api, events } = this.deps;
    const { type } = schedule.spec;
    if (type === Workflows.kind) {
      if (paused && active.length > 0) {
        events.event(schedule, "Warning", "NotSupported", "a running workflow can't be paused");
      }
      return;
    }
    for (const { metadata } of active) {
      if ((metadata.annotations?.[PAUSE] === "true") === paused) continue;
      const body = { metadata: { annotations: { [PAUSE]: String(paused) } } };
      await api.patch(
        getChildType(type),
        metadata.name,
        { type: "merge", body },
        { namespace: metadata.namespace },
      );
    }
  }

  private async remove(type: string, { metadata }: Stored<Child>): Promise<void> {
    if (metadata.deletionTimestamp) return;
    await this.deps.api
      .delete(getChildType(type), metadata.name, { namespace: metadata.namespace })
      .catch((error) => {
        if (!isNotFound(error)) throw error;
      });
  }

  private async write(
    schedule: Stored<ScheduleObject>,
    children: readonly Stored<Child>[],
    time: string | undefined,
  ): Promise<undefined> {
    const { kind, group, version } = getChildType(schedule.spec.type);
    const active = children.map(({ metadata }): Reference => {
      const { name, namespace, uid } = metadata;
      return { apiVersion: `${group}/${version}`, kind, namespace, name, uid };
    });
    const status = { active, ...(time ? { time } : {}) };
    if (semanticEqual(status, schedule.status ?? { active: [] })) return undefined;
    const { name, namespace } = schedule.metadata;
    this.mutationCache.mutation(
      await this.deps.api.patch(
        Schedules,
        name,
        { type: "merge", body: { status } },
        { namespace },
      ),
    );
    return undefined;
  }

  /** Records a warning event, once per scheduled time and reason. */
  private warnOnce(
    schedule: Stored<ScheduleObject>,
    startMs: number,
    reason: string,
    message: string,
  ): void {
    const warnedAt = this.warned.get(schedule.metadata.uid) ?? new Map<string, number>();
    if (warnedAt.get(reason) === startMs) return;
    this.warned.set(schedule.metadata.uid, warnedAt.set(reason, startMs));
    this.deps.events.event(schedule, "Warning", reason, message);
  }
}

const getChildType = (kind: string): ResourceType<Child> =>
  (kind === Workflows.kind ? Workflows : chaosType(kind)) as ResourceType<Child>;

const getSpecField = (kind: string): string =>
  kind === Workflows.kind ? "workflow" : faultKind(kind).field;
