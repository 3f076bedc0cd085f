import {
  ignoreNotFound,
  isApiError,
  isConditionTrue,
  Jobs,
  type KubeObject,
  Namespaces,
  type Pod,
  Pods,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import { GATEWAY_GROUP } from "@flotilla/api/gateway-api.ts";
import { type Clock, errorMessage, retry, sleep, waitFor } from "@flotilla/base";
import { findWorkload, nameList } from "@flotilla/chaos-experiment";
import { findServedKind, isReady, unreadyPod } from "@flotilla/chaos-runner";
import type { ApiClient } from "@flotilla/client";
import type { ServedKind } from "@flotilla/client/rest/discovery.ts";
import {
  findOwner,
  isClientPod,
  isPlacedAs,
  type Placement,
  STAND_IN_LABEL,
  type Workload,
} from "../model/application.ts";
import { compareHooks, findInstallPhase, isSkipped } from "./hooks.ts";
import { findOperatorWork, QUIET_MS } from "./operators.ts";
import { describeObject, findSchema, listNamespaces, relocate } from "./relocate.ts";
import { readWorkloads } from "./workloads.ts";

const POLL_INTERVAL_MS = 250;
const OPERATOR_POLL_INTERVAL_MS = 1000;
/** A timeout is not an error here, since a finalizer may never be removed. */
const REMOVAL_WAIT = { timeoutMs: 90_000, intervalMs: POLL_INTERVAL_MS };
/** How long to wait for a new CustomResourceDefinition, or for a namespace's ServiceAccount. */
const CREATE_RETRY = { timeoutMs: 15_000, intervalMs: 200 };
/** A pod that has been stuck for this long is unlikely to start. */
const STUCK_MS = 20_000;
const MAX_RESTARTS = 3;
const STUCK_REASON = /Image|ConfigError/;
/** The kinds that are created last, because they run pods or need what the others define. */
const LAST_KINDS =
  /^(Deployment|StatefulSet|DaemonSet|ReplicaSet|Job|CronJob|Pod)$|Webhook|Policy$/;

export const comesLast = ({ kind = "" }: KubeObject): boolean => LAST_KINDS.test(kind);

/** One instance of the application. */
export interface Copy {
  placement: Placement;
  workloads: Workload[];
}

/**
 * Thrown when a copy's pods didn't become ready. The copy still exists, so that they can be
 * diagnosed.
 */
export class NotReadyError extends Error {
  override name = "NotReadyError";
  readonly placement: Placement;

  constructor(message: string, placement: Placement) {
    super(message);
    this.placement = placement;
  }
}

export interface CopiesDeps {
  clock: Clock;
  api: ApiClient;
  discoverKinds: () => Promise<ServedKind[]>;
  /** Returns the cluster's pods from an informer's cache. */
  listPods: () => Stored<Pod>[];
  note: (text: string) => void;
  signal: AbortSignal;
}

interface Created {
  placement: Placement;
  type: ResourceType<KubeObject>;
  name: string;
}

/** Deploys and removes the copies of an application in a temporary cluster. */
export class Copies {
  private readonly prefix: string;
  private readonly deps: CopiesDeps;
  private readonly created = new Set<Created>();
  private kinds: ServedKind[] = [];
  private count = 0;

  /**
   * @param prefix begins the names of the copies' namespaces. The main copy keeps the manifests'
   *   namespaces if they are free, since an image may have an address built in
   */
  constructor(prefix: string, deps: CopiesDeps) {
    this.prefix = prefix;
    this.deps = deps;
  }

  /**
   * Creates a copy, and waits until its workloads are ready.
   * @param isExtra whether another copy exists
   * @throws NotReadyError, or Error if the API rejects an object
   */
  async deploy(
    objects: readonly KubeObject[],
    { isExtra, timeoutMs }: { isExtra: boolean; timeoutMs: number },
  ): Promise<Copy> {
    const placement = await this.place(objects, isExtra);
    try {
      await this.createAll(objects, placement, timeoutMs);
      await this.waitForOperators(relocate(objects, placement), placement, timeoutMs);
    } catch (error) {
      if (!this.deps.signal.aborted && !(error instanceof NotReadyError)) {
        await this.remove(placement);
      }
      throw error;
    }
    return this.waitUntilReady(placement, timeoutMs);
  }

  /**
   * Replaces the pods whose containers have restarted, because the kubelet would delay their next
   * restart.
   * @throws NotReadyError
   */
  async refresh({ placement }: Copy, timeoutMs: number): Promise<Copy> {
    const { api, clock, signal } = this.deps;
    const restarted = this.listPods(placement).filter(
      (pod) => findWorkload(pod) && countRestarts(pod) > 0,
    );
    for (const { metadata } of restarted) {
      const { name, namespace, uid } = metadata;
      await api
        .delete(Pods, name, { namespace, gracePeriodSeconds: 1, preconditions: { uid } })
        .catch(ignoreNotFound);
    }

    if (restarted.length > 0) await sleep(clock, POLL_INTERVAL_MS, signal);
    return this.waitUntilReady(placement, timeoutMs);
  }

  /**
   * Reads a copy's workloads again, because an operator may have added pods.
   * @throws NotReadyError
   */
  update({ placement }: Copy, timeoutMs: number): Promise<Copy> {
    return this.waitUntilReady(placement, timeoutMs);
  }

  /**
   * Deletes a copy, and waits until its pods are gone. If the next copy may need its names, it
   * also waits for those.
   */
  async remove(placement: Placement): Promise<void> {
    const own = [...this.created].filter((each) => each.placement === placement);
    await this.delete(own);
    for (const entry of own) this.created.delete(entry);

    const isReusable = own.some(({ name }) => !name.startsWith(`${this.prefix}-`));
    if (isReusable) {
      await this.waitUntilDeleted(own);
    } else {
      await waitFor(this.deps.clock, REMOVAL_WAIT, () => this.listPods(placement).length === 0);
    }
  }

  /** Reads a copy's workloads, whether or not they are ready. */
  listWorkloads(placement: Placement): Promise<Workload[]> {
    return readWorkloads(this.deps.api, placement, this.listPods(placement));
  }

  listPods({ namespaces }: Placement): Stored<Pod>[] {
    const own = new Set(namespaces.values());
    return this.deps
      .listPods()
      .filter((pod) => own.has(pod.metadata.namespace) && !isClientPod(pod));
  }

  private async place(objects: readonly KubeObject[], isExtra: boolean): Promise<Placement> {
    const { api } = this.deps;
    const prefix = `${this.prefix}-${++this.count}`;
    const taken = (await api.list(Namespaces)).items.map(({ metadata }) => metadata.name);
    const written = listNamespaces(objects);

    const namespaces = written.map((name, i): [string, string] => {
      const isFree = !isExtra && !taken.includes(name);
      return [name, isFree ? name : `${prefix}${written.length > 1 ? `-${i + 1}` : ""}`];
    });
    return { namespaces: new Map(namespaces), ...(isExtra && { hostPrefix: prefix }) };
  }

  private async createAll(
    objects: readonly KubeObject[],
    placement: Placement,
    timeoutMs: number,
  ): Promise<void> {
    for (const [written, name] of placement.namespaces) {
      const { labels, annotations } =
        objects.find(({ kind, metadata }) => kind === "Namespace" && metadata.name === written)
          ?.metadata ?? {};
      const namespace = { metadata: { name, labels, annotations } };
      await this.createGlobal(Namespaces, namespace, placement);
    }

    this.kinds = await this.deps.discoverKinds();
    const installed = objects.filter((object) => !isSkipped(object, ["install"]));
    for (const object of sortForCreation(relocate(installed, placement), this.kinds)) {
      this.deps.signal.throwIfAborted();
      const type = await this.findType(object);
      await this.create(type, object, placement).catch((error) => {
        throw new Error(`${describeObject(object)}: ${errorMessage(error)}`, { cause: error });
      });

      const problem =
        findInstallPhase(object) && (await this.waitForHook(object, placement, timeoutMs));
      if (problem) {
        throw new NotReadyError(`the hook ${describeObject(object)} ${problem}`, placement);
      }
      // The database that a stand-in replaces is there before the application starts.
      if (type.kind === "StatefulSet" && object.metadata.labels?.[STAND_IN_LABEL]) {
        await this.waitUntilReady(placement, timeoutMs);
      }
    }
  }

  /**
   * Returns the type of an object. If a CustomResourceDefinition is new, it waits until it is served.
   * @throws Error if it isn't
   */
  findType(object: KubeObject): Promise<ServedKind> {
    return retry(this.deps.clock, CREATE_RETRY, async (attempt) => {
      if (attempt > 0) this.kinds = await this.deps.discoverKinds();
      const type = findServedKind(this.kinds, object);
      if (!type) throw new Error(`the kind of ${describeObject(object)} isn't served`);
      return type;
    });
  }

  /**
   * Waits until a hook's Job or Pod has completed, as Helm does.
   * @returns what is wrong with the hook, such as "has failed", or undefined if it has succeeded
   */
  async waitForHook(
    hook: KubeObject,
    placement: Placement,
    timeoutMs: number,
    maxFailedPods = Infinity,
  ): Promise<string | undefined> {
    const { api, clock, signal } = this.deps;
    const { name = "", namespace } = hook.metadata;
    const readPhase = async () => {
      if (hook.kind === "Pod") return (await api.get(Pods, name, { namespace })).status?.phase;
      const job = await api.get(Jobs, name, { namespace }).catch(ignoreNotFound);
      // A Job whose TTL is 0 is deleted as soon as it has finished.
      if (!job || isConditionTrue(job.status?.conditions, "Complete")) return "Succeeded";
      const keepsFailing = (job.status?.failed ?? 0) >= maxFailedPods;
      return keepsFailing || isConditionTrue(job.status?.conditions, "Failed")
        ? "Failed"
        : undefined;
    };

    let progressedMs = clock.monotonic();
    const phase = await waitFor(
      clock,
      { timeoutMs, intervalMs: POLL_INTERVAL_MS, signal },
      async () => {
        const phase = await readPhase();
        if (phase === "Succeeded" || phase === "Failed") return phase;
        if (!this.listPods(placement).some((pod) => !findOwner(pod) && isStuck(pod))) {
          progressedMs = clock.monotonic();
        }
        return clock.monotonic() - progressedMs > STUCK_MS ? "Stuck" : undefined;
      },
    );
    signal.throwIfAborted();
    if (phase === "Succeeded") return undefined;
    return phase === "Failed" ? "has failed" : "doesn't complete";
  }

  /** Creates an object of a copy, which has been relocated. It is deleted with the copy. */
  async create(type: ServedKind, object: KubeObject, placement: Placement): Promise<void> {
    const { api, clock, note } = this.deps;
    const { name = "", namespace } = object.metadata;

    if (namespace) {
      const { resourceVersion, uid, managedFields, ownerReferences, ...metadata } = object.metadata;
      const body = { ...object, metadata };
      // A namespace's ServiceAccount and an operator's webhook need a moment.
      const isRetriable = (error: unknown) =>
        (type.kind === "Pod" && isApiError(error, "Forbidden")) ||
        errorMessage(error).includes("failed calling webhook");
      // Server-side apply would reject what `kubectl apply` and Helm accept, such as a variable
      // that is set twice.
      await retry(clock, { ...CREATE_RETRY, isRetriable }, () => api.create(type, body)).catch(
        (error) => {
          // A controller may have created it, such as the default ServiceAccount.
          if (!isApiError(error, "AlreadyExists")) throw error;
          return api.patch(type, name, { type: "merge", body }, { namespace });
        },
      );
      return;
    }

    await this.createGlobal(type, object, placement).catch((error) => {
      if (!isApiError(error, "AlreadyExists")) throw error;
      note(`The cluster already has the ${describeObject(object)}, which is used as it is`);
    });
  }

  private async createGlobal(
    type: ResourceType<KubeObject>,
    object: KubeObject,
    placement: Placement,
  ): Promise<void> {
    const { metadata } = await this.deps.api.create(type, object);
    this.created.add({ placement, type, name: metadata.name });
  }

  /**
   * Waits until the operators of a copy's custom resources have created all of their pods.
   * @throws NotReadyError
   */
  private async waitForOperators(
    objects: readonly KubeObject[],
    placement: Placement,
    timeoutMs: number,
  ): Promise<void> {
    const { api, clock, signal } = this.deps;
    const custom = objects.filter(
      (object) => !findSchema(object) && !object.apiVersion?.startsWith(GATEWAY_GROUP),
    );
    if (custom.length === 0) return;

    const read = async (object: KubeObject) => {
      const { name = "", namespace } = object.metadata;
      return (
        (await api.get(await this.findType(object), name, { namespace }).catch(ignoreNotFound)) ??
        object
      );
    };
    const ownJobs = objects
      .filter(({ kind }) => kind === "Job")
      .map(({ metadata }) => metadata.name);
    const isNotOfOwnJob = ({ metadata }: Pod) =>
      !ownJobs.includes(metadata.labels?.["job-name"] ?? "");
    const seen = new Set<string>();
    let changedMs = clock.monotonic();
    let progressedMs = changedMs;
    let work: string | undefined;
    const polling = { timeoutMs, intervalMs: OPERATOR_POLL_INTERVAL_MS, signal };
    const end = await waitFor(clock, polling, async () => {
      const nowMs = clock.monotonic();
      const pods = this.listPods(placement);
      const states = pods.map((pod) => `${pod.metadata.uid} ${isReady(pod)}`);
      if (states.some((state) => !seen.has(state))) changedMs = nowMs;
      for (const state of states) seen.add(state);
      if (!pods.some(isStuck)) progressedMs = nowMs;

      const workloads = (await this.listWorkloads(placement)).map(({ object }) => object);
      work = findOperatorWork(
        await Promise.all(custom.map(read)),
        pods.filter(isNotOfOwnJob),
        workloads,
      );
      if (nowMs - progressedMs > STUCK_MS) return "stuck";
      return !work && nowMs - changedMs > QUIET_MS ? "done" : undefined;
    });
    signal.throwIfAborted();
    if (end !== "done" && work) throw new NotReadyError(work, placement);
  }

  private async waitUntilReady(placement: Placement, timeoutMs: number): Promise<Copy> {
    const { api, clock, signal } = this.deps;
    const startMs = clock.monotonic();
    let progressedMs = startMs;
    let problem = "";
    const notReady = () => {
      const seconds = Math.round((clock.monotonic() - startMs) / 1000);
      return new NotReadyError(`after ${seconds} s, ${problem}`, placement);
    };

    const polling = { timeoutMs, intervalMs: POLL_INTERVAL_MS, signal };
    const copy = await waitFor(clock, polling, async () => {
      const pods = this.listPods(placement);
      const workloads = await readWorkloads(api, placement, pods);

      const missing = workloads.flatMap((workload) => {
        const own = pods.filter((pod) => isPlacedAs(workload, placement, findOwner(pod)));
        const unready = own.filter((pod) => !isReady(pod) && pod.status?.phase !== "Failed");
        if (unready.length > 0) return unready.map(unreadyPod);
        return own.length < workload.replicas ? `${workload.id} (no pod was created)` : [];
      });
      if (workloads.length > 0 && missing.length === 0) return { placement, workloads };

      problem =
        workloads.length > 0
          ? `these are not ready: ${nameList(missing)}`
          : "nothing runs pods, other than Jobs";
      // A StatefulSet's next pod has no node for a moment, however long the others have taken.
      if (pods.length > 0 && !pods.some(isStuck)) progressedMs = clock.monotonic();
      if (clock.monotonic() - progressedMs > STUCK_MS) throw notReady();
      return undefined;
    });
    if (copy) return copy;
    signal.throwIfAborted();
    throw notReady();
  }

  private async delete(entries: readonly Created[]): Promise<void> {
    const { api } = this.deps;
    for (const { type, name } of entries.toReversed()) {
      await api.delete(type, name).catch(ignoreNotFound);
      if (type === Namespaces) {
        await api.deleteCollection(Pods, { namespace: name, gracePeriodSeconds: 1 });
      }
    }
  }

  private async waitUntilDeleted(entries: readonly Created[]): Promise<void> {
    await waitFor(this.deps.clock, REMOVAL_WAIT, async () => {
      const found = await Promise.all(
        entries.map(({ type, name }) => this.deps.api.get(type, name).catch(ignoreNotFound)),
      );
      return found.every((object) => object === undefined);
    });
  }
}

/**
 * Sorts objects into the order of an installation: what pods need, the stand-ins, the hooks that
 * come first, the workloads, custom resources, and the remaining hooks.
 */
function sortForCreation(
  objects: readonly KubeObject[],
  kinds: readonly ServedKind[],
): KubeObject[] {
  const getStage = (object: KubeObject) => {
    const phase = findInstallPhase(object);
    if (phase) return phase === "pre" ? 2 : 5;
    if (!findServedKind(kinds, object)) return 4;
    if (!comesLast(object)) return 0;
    return object.metadata.labels?.[STAND_IN_LABEL] ? 1 : 3;
  };
  return objects.toSorted(
    (a, b) => getStage(a) - getStage(b) || (findInstallPhase(a) ? compareHooks(a, b) : 0),
  );
}

const listStatuses = ({ status }: Pod) => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

export const countRestarts = (pod: Pod): number =>
  Math.max(0, ...listStatuses(pod).map(({ restartCount }) => restartCount));

const isStuck = (pod: Pod): boolean =>
  !isReady(pod) &&
  (!pod.spec?.nodeName ||
    countRestarts(pod) >= MAX_RESTARTS ||
    listStatuses(pod).some(({ state }) => STUCK_REASON.test(state?.waiting?.reason ?? "")));
