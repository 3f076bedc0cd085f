import type { Pod, ResourceType, Stored } from "@flotilla/api";
import { FieldErrors, ignoreNotFound, isMirrorPod, Pods } from "@flotilla/api";
import { errorMessage } from "@flotilla/base";
import {
  checkSpec,
  type FaultKind,
  getPodId,
  type Injection,
  NoTargetError,
} from "@flotilla/chaos-experiment";
import { LeasedFault, listedObjects, readContext } from "@flotilla/chaos-runner";
import { splitKey } from "@flotilla/client";
import {
  MutationCache,
  Reconciler,
  type Result,
  selfKey,
  semanticEqual,
} from "@flotilla/controller";
import type { ControllerDeps } from "./deps.ts";
import {
  buildChaosStatus,
  canRemoveFinalizer,
  type DesiredState,
  desiredState,
  FINALIZER,
  isPaused,
  newRecord,
  recordAttempt,
} from "./lifecycle.ts";
import { type ChaosObject, PAUSE, type TargetRecord } from "./types.ts";

/**
 * What this process has done to the targets of one object. All maps are by the id of the target.
 */
interface InjectionState {
  /** The UID of the object. Another one may get its name later. */
  uid: string;
  activeFaults: Map<string, LeasedFault>;
  /** The results of one-shot faults. They prevent a second injection if the status update fails. */
  done: Map<string, string>;
  /** The UIDs of the pods that were last found. */
  pods: Map<string, string>;
  /**
   * Targets whose pod was deleted during the fault. A new pod with the same name is not hit, unless
   * the fault is resumed.
   */
  deleted: Set<string>;
}

/** The injections that are possible now, and why there are none for the other targets. */
interface Found {
  injections: readonly Injection[];
  skipReason: string;
}

const NOT_FOUND: Found = { injections: [], skipReason: "the target is gone or not running" };

/** The events with which Chaos Mesh announces a change of the desired phase. */
const PHASE_EVENTS = {
  started: ["Started", "Experiment has started"],
  paused: ["Paused", "Experiment has been paused"],
  deleted: ["Deleted", "Experiment has been deleted"],
  over: ["TimeUp", "Time up according to the duration"],
} as const;

/** Retry interval for a fault that could not be injected or healed. */
const RETRY_MS = 1000;

/** Reconciles the objects of one kind of fault. */
export class FaultController {
  private readonly kind: FaultKind<unknown>;
  private readonly type: ResourceType<ChaosObject>;
  private readonly deps: ControllerDeps;
  private readonly injections = new Map<string, InjectionState>();
  private readonly mutationCache: MutationCache<ChaosObject>;
  private reconciler: Reconciler | undefined;

  constructor(kind: FaultKind<unknown>, type: ResourceType<ChaosObject>, deps: ControllerDeps) {
    this.kind = kind;
    this.type = type;
    this.deps = deps;
    this.mutationCache = new MutationCache(deps.informers.informer(type));
  }

  start(signal: AbortSignal): Reconciler {
    const objects = this.deps.informers.informer(this.type);
    const reconciler = new Reconciler(this.deps, {
      name: this.type.resource,
      workers: 4,
      reads: [objects],
      reconcile: (key) => {
        const { name, namespace } = splitKey(key);
        const object = objects.lister.get(name, namespace);
        return object ? this.reconcile(this.mutationCache.latest(object)) : this.forget(key);
      },
    });
    reconciler.watch(objects, selfKey);
    this.deps.informers.informer(Pods).subscribe({
      delete: (pod) => this.podDeleted(pod),
      update: (pod, old) => {
        if (pod.metadata.uid !== old.metadata.uid) this.podDeleted(old);
      },
    });
    reconciler.start(signal);
    this.reconciler = reconciler;
    return reconciler;
  }

  /** Heals all faults, on graceful shutdown. */
  async stop(): Promise<void> {
    await Promise.all([...this.injections.keys()].map((key) => this.forget(key)));
  }

  private podDeleted(pod: Pod): void {
    const id = getPodId(pod);
    for (const [key, { pods, deleted }] of this.injections) {
      if (!pods.has(id) || pods.get(id) !== pod.metadata.uid) continue;
      deleted.add(id);
      this.reconciler?.queue.add(key);
    }
  }

  private async reconcile(object: Stored<ChaosObject>): Promise<Result> {
    const { clock, events } = this.deps;
    const state = await this.getInjections(object);
    const isInstant = this.kind.isInstant(object.spec);
    const desired = desiredState(object, clock.now(), { isInstant });

    const { deletionTimestamp, finalizers = [] } = object.metadata;
    if (!deletionTimestamp && !finalizers.includes(FINALIZER)) {
      await this.patch(object, { metadata: { finalizers: [...finalizers, FINALIZER] } });
      return undefined; // the update requeues the object
    }

    if (
      desired.phase === "Run" &&
      [...state.activeFaults.values()].some(({ stopped }) => stopped.aborted)
    ) {
      events.event(
        object,
        "Normal",
        "Paused",
        `The fault was healed manually. To resume it, remove the annotation ${PAUSE}`,
      );
      await this.patch(object, { metadata: { annotations: { [PAUSE]: "true" } } });
      return undefined;
    }

    if (desired.phase === "Stop") state.deleted.clear();
    const isNewPhase = object.status?.experiment.desiredPhase !== desired.phase;
    if (isNewPhase) {
      const [reason, message] = PHASE_EVENTS[desired.phase === "Run" ? "started" : desired.why];
      events.event(object, "Normal", reason, message);
    }

    let before = object.status?.experiment.containerRecords;
    let written = object.status;

    const write = async (records: readonly TargetRecord[] | undefined) => {
      const status = buildChaosStatus(desired, records, isPaused(object));
      if (!semanticEqual(status, written ?? {})) await this.patch(object, { status });
      written = status;
    };

    const isPending = ({ id, selectorKey, phase }: TargetRecord) =>
      selectorKey === "." &&
      (isInstant ? phase !== "Injected" : !state.activeFaults.has(id) && !state.deleted.has(id));
    let found = NOT_FOUND;

    // If no target was found, selection isn't retried until the object is paused and resumed.
    if (
      !before &&
      !deletionTimestamp &&
      (!object.status || (isNewPhase && desired.phase === "Run"))
    ) {
      found = await this.find(object, state, undefined);
      if (found.injections.length === 0) {
        events.event(object, "Warning", "Failed", `Failed to select targets: ${found.skipReason}`);
      } else {
        before = buildRecords(found.injections);
        // Persist the selection before injecting. Otherwise a failed write would lead to a
        // different selection.
        await write(before);
      }
    } else if (desired.phase === "Run" && before?.some(isPending)) {
      found = await this.find(object, state, before);
    }

    const after = before && (await this.syncTargets(object, state, desired, before, found));
    this.recordEvents(object, before, after);
    await write(after);

    if (deletionTimestamp && canRemoveFinalizer({ ...object, status: written }, { isInstant })) {
      await this.patch(object, {
        metadata: { finalizers: finalizers.filter((name) => name !== FINALIZER) },
      });
      return undefined;
    }

    const isUnfinished =
      desired.phase === "Run" ? isPending : ({ phase }: TargetRecord) => phase === "Injected";
    if (!isInstant && after?.some(isUnfinished)) return { requeueAfterMs: RETRY_MS };
    return desired.phase === "Run" && desired.endMs !== undefined
      ? { requeueAfterMs: desired.endMs - clock.now() }
      : undefined;
  }

  /** Selects the targets on the first call, and looks up the same ones afterward. */
  private async find(
    object: Stored<ChaosObject>,
    { pods, activeFaults }: InjectionState,
    chosen: readonly TargetRecord[] | undefined,
  ): Promise<Found> {
    const errors = new FieldErrors();
    checkSpec(this.kind, object.spec, "spec", errors);
    if (!errors.empty) {
      return {
        injections: [],
        skipReason: errors.list.map(({ field, message }) => `${field}: ${message}`).join(", "),
      };
    }

    const context = await readContext(
      this.deps,
      object.metadata.namespace,
      listedObjects(this.deps.api),
    );
    try {
      const all = this.kind.injections(object.spec, chosen ? { ...context, chosen } : context);
      // A static pod keeps running when its mirror pod is deleted.
      const uids = new Map(
        context.pods
          .filter((pod) => !isMirrorPod(pod))
          .map((pod) => [getPodId(pod), pod.metadata.uid]),
      );

      // A kill that is retried must not hit the replacement of its pod, which may have the same
      // name.
      const isReplaced = ({ id, kind }: Injection) =>
        kind === "once" && pods.has(id) && pods.get(id) !== uids.get(id);
      const injections = all.filter(
        (injection) =>
          !isReplaced(injection) && (!chosen || chosen.some(({ id }) => id === injection.id)),
      );

      for (const { id } of injections) {
        const uid = uids.get(id);
        if (uid !== undefined && !activeFaults.has(id)) pods.set(id, uid);
      }
      return { ...NOT_FOUND, injections };
    } catch (error) {
      if (!(error instanceof NoTargetError)) throw error;
      return { injections: [], skipReason: error.message };
    }
  }

  /**
   * Updates the records of the pods of `target`. They have no faults of their own, so they follow
   * the sources.
   */
  private async syncTargets(
    object: ChaosObject,
    state: InjectionState,
    desired: DesiredState,
    records: readonly TargetRecord[],
    found: Found,
  ) {
    const isSource = ({ selectorKey }: TargetRecord) => selectorKey === ".";
    const sources = await Promise.all(
      records
        .filter(isSource)
        .map((record) => this.syncTarget(object, state, desired, record, found)),
    );
    const isInjected = sources.some(({ phase }) => phase === "Injected");
    const mirrorSources = (record: TargetRecord) => {
      if ((record.phase === "Injected") === isInjected) return record;
      const message = `${isInjected ? "hit" : "healed"} as a target of the selected pods`;
      return recordAttempt(
        record,
        isInjected ? "Apply" : "Recover",
        message,
        this.deps.clock.now(),
        { failed: false },
      );
    };
    return [...sources, ...records.filter((record) => !isSource(record)).map(mirrorSources)];
  }

  /** Moves one target to the desired phase. */
  private async syncTarget(
    object: ChaosObject,
    state: InjectionState,
    desired: DesiredState,
    record: TargetRecord,
    found: Found,
  ): Promise<TargetRecord> {
    const { clock, control } = this.deps;
    const { activeFaults, done, deleted } = state;
    const { id } = record;
    const key = selfKey(object) as string;
    const fault = activeFaults.get(id);
    const isInjected = record.phase === "Injected";
    const applied = (message: string) =>
      isInjected ? record : recordAttempt(record, "Apply", message, clock.now(), { failed: false });
    const isInstant = this.kind.isInstant(object.spec);

    if (desired.phase === "Stop" || (deleted.has(id) && !isInstant)) {
      try {
        // A previous controller process may have injected it. In that case its lease has expired
        // and flotillad has healed it.
        const { effect } = fault ? await fault.release() : { effect: "it had already expired" };
        activeFaults.delete(id);
        const message = `${deleted.has(id) ? "the pod was deleted" : "healed"}: ${effect}`;
        return isInjected
          ? recordAttempt(record, "Recover", message, clock.now(), { failed: false })
          : record;
      } catch (error) {
        return recordAttempt(record, "Recover", errorMessage(error), clock.now(), { failed: true });
      }
    }

    if (fault) return applied(fault.effect);
    if (isInjected && isInstant) return record;
    const result = done.get(id);
    if (result !== undefined) return applied(result);

    try {
      const injection = found.injections.find((each) => each.id === id);
      if (!injection) throw new NoTargetError(found.skipReason);
      if (injection.kind === "once") {
        const { message } = await injection.run();
        done.set(id, message);
        return applied(message);
      }

      const active = await LeasedFault.begin(control, clock, injection.fault, this.getOwner(key));
      activeFaults.set(id, active);
      active.stopped.addEventListener("abort", () => this.reconciler?.queue.add(key), {
        once: true,
      });
      return applied(active.tookEffect ? active.effect : injection.what);
    } catch (error) {
      // The record may still be "Injected" for a fault that ended when the previous process exited.
      return recordAttempt(
        { ...record, phase: "Not Injected" },
        "Apply",
        errorMessage(error),
        clock.now(),
        { failed: true },
      );
    }
  }

  /** Names the object in `flotilla chaos ls`. */
  private getOwner(key: string): string {
    return `${this.kind.name} ${key}`;
  }

  private async getInjections(object: Stored<ChaosObject>): Promise<InjectionState> {
    const key = selfKey(object) as string;
    const uid = object.metadata.uid;
    const known = this.injections.get(key);
    if (known?.uid === uid) return known;
    await this.forget(key);
    // Faults of a crashed predecessor last until their leases expire, which could outlive the
    // object.
    await this.deps.control.healOwned(this.getOwner(key));
    const state: InjectionState = {
      uid,
      activeFaults: new Map(),
      done: new Map(),
      pods: new Map(),
      deleted: new Set(),
    };
    this.injections.set(key, state);
    return state;
  }

  /** Records events for the records that have changed. */
  private recordEvents(
    object: ChaosObject,
    before: readonly TargetRecord[] = [],
    after: readonly TargetRecord[] = [],
  ): void {
    const known = new Set(before.map(({ events }) => events.at(-1)));
    for (const { id, events } of after) {
      const last = events.at(-1);
      if (!last || known.has(last)) continue;
      const reason =
        last.type === "Failed" ? "Failed" : last.operation === "Apply" ? "Applied" : "Recovered";
      const message = last.message?.includes(id) ? last.message : `${id}: ${last.message}`;
      this.deps.events.event(
        object,
        last.type === "Failed" ? "Warning" : "Normal",
        reason,
        message,
      );
    }
  }

  private async forget(key: string): Promise<undefined> {
    const faults = [...(this.injections.get(key)?.activeFaults.values() ?? [])];
    this.injections.delete(key);
    await Promise.all(faults.map((fault) => fault.release()));
    return undefined;
  }

  private async patch({ metadata }: Stored<ChaosObject>, body: object): Promise<void> {
    const options = { namespace: metadata.namespace };
    const written = await this.deps.api
      .patch(this.type, metadata.name, { type: "merge", body }, options)
      .catch(ignoreNotFound);
    if (written) this.mutationCache.mutation(written);
  }
}

function buildRecords(injections: readonly Injection[]): TargetRecord[] {
  const peers = new Set(injections.flatMap(({ peers = [] }) => peers));
  return [
    ...injections.map(({ id }) => newRecord(id)),
    ...[...peers].map((id) => newRecord(id, ".Target")),
  ];
}
