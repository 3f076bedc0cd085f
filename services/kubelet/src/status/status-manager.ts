import { isDeepStrictEqual } from "node:util";
import { isApiError, isNotFound, type PodStatus, Pods } from "@flotilla/api";
import { type Clock, type Logger, readJson, sleep, type Timer } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { isStaticPod, isTerminalPhase, type Pod, podKey } from "../pods/pod.ts";
import { DISRUPTION_TARGET, KUBELET_CONDITIONS } from "./conditions.ts";

/**
 * The period with which failed writes are retried, as upstream. They are also retried whenever any
 * status changes.
 */
const SYNC_PERIOD_MS = 10_000;
/**
 * The minimum interval between two corrections of the same pod, as upstream. It prevents a hot loop
 * with a client that keeps overwriting the status.
 */
const CORRECTION_MS = 10_000;

export interface StatusManagerDeps {
  clock: Clock;
  log: Logger;
  client?: ApiClient;
  /** Returns the API's object for a pod of this node. For a static pod this is its mirror pod. */
  apiPod(pod: Pod): Pod | undefined;
}

interface Entry {
  pod: Pod;
  status: PodStatus;
  /** The last status that was written successfully. */
  written?: PodStatus;
  writtenUid?: string;
  /** The object's resource version after the last write. */
  version?: string;
  writing?: Promise<void>;
  again?: boolean;
  /** The last version of the pod that arrived from the API during a write. */
  seen?: Pod | undefined;
  /** When a change by another client was last corrected (monotonic). */
  correctedMs: number;
  /** The timer that runs while a correction has to wait. */
  correction?: Timer | undefined;
}

/**
 * Caches the statuses of this node's pods and syncs them to the API server. Different pods are
 * written concurrently, but each pod has at most one write in flight, which carries its latest
 * status.
 */
export class StatusManager {
  private readonly deps: StatusManagerDeps;
  private readonly entries = new Map<string, Entry>();
  private readonly shutdown: AbortSignal;
  private readonly delayMs: number;
  /** The next retry of failed writes, if any are waiting. */
  private nextSync: { done: Promise<void>; early: AbortController } | undefined;

  /**
   * Creates a manager with no cached statuses.
   * @param delayMs how long a write waits for further changes
   */
  constructor(deps: StatusManagerDeps, shutdown: AbortSignal, delayMs = 0) {
    this.delayMs = delayMs;
    this.deps = deps;
    this.shutdown = shutdown;
  }

  /**
   * Returns a pod's newest status. It contains the conditions that other clients have set, since
   * readiness gates refer to them.
   */
  current(pod: Pod): PodStatus {
    const known = this.entries.get(pod.metadata.uid)?.status;
    const apiStatus = this.deps.apiPod(pod)?.status;
    if (known) return apiStatus ? withUnownedConditions(known, apiStatus) : known;
    // A static pod may have the same UID as an earlier one if its manifest was changed and then
    // reverted. The mirror pod may still have the earlier pod's terminal phase, which must not
    // terminate the new one.
    if (isStaticPod(pod) && isTerminalPhase(apiStatus?.phase)) return pod.status ?? {};
    return apiStatus ?? pod.status ?? {};
  }

  set(pod: Pod, status: PodStatus): void {
    const entry = this.entries.get(pod.metadata.uid);
    if (entry) {
      entry.pod = pod;
      if (isDeepStrictEqual(entry.status, status)) return;
      entry.status = status;
    } else {
      this.entries.set(pod.metadata.uid, { pod, status, correctedMs: Number.NEGATIVE_INFINITY });
    }
    this.nextSync?.early.abort();
    this.scheduleWrite(pod.metadata.uid);
  }

  /**
   * Writes all statuses that the API doesn't have yet. It is called when the API or a mirror pod
   * becomes available.
   */
  resync(): void {
    for (const uid of this.entries.keys()) this.scheduleWrite(uid);
  }

  /**
   * Compares a pod from the API with the kubelet's cached status, and rewrites the latter if
   * another client has changed it. For example, the pods of an unreachable node are marked as
   * unready.
   */
  reconcile(uid: string, observed: Pod): void {
    const entry = this.entries.get(uid);
    // Another client may have changed the status right after the write, whose response is still in
    // flight.
    if (entry?.writing) entry.seen = observed;
    if (!entry?.written || entry.writing || entry.writtenUid !== observed.metadata.uid) return;
    // caused by the kubelet's last write, or older than that
    if (Number(observed.metadata.resourceVersion) <= Number(entry.version)) return;
    if (statusFingerprint(observed.status) === statusFingerprint(entry.status)) return;
    const { clock } = this.deps;
    const waitMs = entry.correctedMs + CORRECTION_MS - clock.monotonic();
    if (waitMs > 0) {
      entry.correction ??= clock.setTimeout(() => this.correct(uid, entry), waitMs);
      return;
    }
    entry.correctedMs = clock.monotonic();
    entry.written = observed.status ?? {};
    this.scheduleWrite(uid);
  }

  private correct(uid: string, entry: Entry): void {
    entry.correction = undefined;
    const now =
      this.entries.get(uid) === entry && !this.shutdown.aborted && this.deps.apiPod(entry.pod);
    if (now) this.reconcile(uid, now);
  }

  /** Resolves when the newest status is written, or if the API doesn't have the pod. */
  async flush(uid: string): Promise<void> {
    for (let entry = this.entries.get(uid); entry?.writing; entry = this.entries.get(uid)) {
      await entry.writing;
    }
  }

  forget(uid: string): void {
    this.entries.get(uid)?.correction?.cancel();
    this.entries.delete(uid);
  }

  all(): { pod: Pod; status: PodStatus }[] {
    return [...this.entries.values()];
  }

  private scheduleWrite(uid: string): void {
    const entry = this.entries.get(uid);
    if (!entry || !this.deps.client) return;
    // The current write may have read the status already, so another one follows.
    if (entry.writing) {
      entry.again = true;
    } else {
      entry.writing = this.write(entry).finally(() => {
        entry.writing = undefined;
        const { seen: observed } = entry;
        entry.seen = undefined;
        if (observed) this.reconcile(uid, observed);
        if (!entry.again) return;
        entry.again = false;
        this.scheduleWrite(uid);
      });
    }
  }

  private async write(entry: Entry): Promise<void> {
    if (this.delayMs > 0) await sleep(this.deps.clock, this.delayMs);

    while (!this.shutdown.aborted && this.entries.get(entry.pod.metadata.uid) === entry) {
      const target = this.deps.apiPod(entry.pod);
      if (!target) return; // the mirror pod doesn't exist yet; `resync` is called when it does

      const status = entry.status;
      const base =
        entry.writtenUid === target.metadata.uid ? entry.written! : (target.status ?? {});
      if (
        isDeepStrictEqual(
          plain(kubeletOwnedStatus(base, status)),
          plain(kubeletOwnedStatus(status, status)),
        )
      ) {
        entry.written = status;
        entry.writtenUid = target.metadata.uid;
        return;
      }

      try {
        entry.version = (await this.patch(target, base, status)).metadata.resourceVersion;
        entry.written = status;
        entry.writtenUid = target.metadata.uid;
      } catch (error) {
        if (isNotFound(error) || (isOfAnotherPod(error) && !isStaticPod(entry.pod))) return;
        this.deps.log.warn("could not write pod status", {
          pod: podKey(entry.pod),
          error: (error as Error).message,
        });
        await this.waitForNextSync();
      }
      if (entry.status === entry.written) return;
    }
  }

  private waitForNextSync(): Promise<void> {
    if (!this.nextSync) {
      const { clock } = this.deps;
      const early = new AbortController();
      const waitMs = SYNC_PERIOD_MS - (clock.monotonic() % SYNC_PERIOD_MS);
      const done = sleep(clock, waitMs, this.shutdown, early.signal).then(() => {
        this.nextSync = undefined;
      });
      this.nextSync = { done, early };
    }
    return this.nextSync.done;
  }

  private async patch(target: Pod, base: PodStatus, status: PodStatus): Promise<Pod> {
    const removed = Object.fromEntries(
      Object.keys(base)
        .filter((key) => !(key in status) && !UNOWNED_FIELDS.has(key))
        .map((key) => [key, null]),
    );

    const conditions = kubeletConditions(status, status).map((condition) => ({
      reason: null,
      message: null,
      ...condition,
    }));
    const lists = {
      conditions: [
        ...conditions,
        ...deleteDirectives("type", kubeletConditions(base, status), conditions),
      ],
      ...(status.podIPs
        ? { podIPs: [...status.podIPs, ...deleteDirectives("ip", base.podIPs, status.podIPs)] }
        : {}),
      ...(status.hostIPs
        ? { hostIPs: [...status.hostIPs, ...deleteDirectives("ip", base.hostIPs, status.hostIPs)] }
        : {}),
    };

    const body = {
      metadata: { uid: target.metadata.uid },
      status: { ...removed, ...status, ...lists },
    };
    const options = { namespace: target.metadata.namespace, subresource: "status" };
    // This kind of patch merges the lists above, so conditions that another client sets at the same
    // time aren't lost.
    return this.deps.client!.patch(
      Pods,
      target.metadata.name,
      { type: "strategic", body },
      options,
    );
  }
}

/**
 * Returns whether the API now has another pod of this name. The kubelet may not have observed that
 * yet, if its API server lags behind the others. It stops writing then, because the original pod no
 * longer exists.
 */
const isOfAnotherPod = (error: unknown): boolean =>
  isApiError(error, "Conflict") ||
  (isApiError(error, "Invalid") &&
    !!error.status.details?.causes?.some(({ field }) => field === "metadata.uid"));

/** Fields of a pod's status that other clients write. */
const UNOWNED_FIELDS = new Set([
  "nominatedNodeName",
  "resize",
  "resourceClaimStatuses",
  "extendedResourceClaimStatus",
]);

/**
 * Returns the kubelet-owned conditions of a status. DISRUPTION_TARGET counts only if the kubelet's
 * `local` status has it.
 */
function kubeletConditions({ conditions = [] }: PodStatus, local: PodStatus) {
  const disrupted = local.conditions?.some(({ type }) => type === DISRUPTION_TARGET);
  return conditions.filter(
    ({ type }) => KUBELET_CONDITIONS.includes(type) || (disrupted && type === DISRUPTION_TARGET),
  );
}

const kubeletOwnedStatus = (status: PodStatus, local: PodStatus): PodStatus => ({
  ...status,
  conditions: kubeletConditions(status, local),
});

/** Adds the conditions of other clients as the API has them. */
function withUnownedConditions(status: PodStatus, apiStatus: PodStatus): PodStatus {
  const local = kubeletConditions(status, status);
  const unowned = (apiStatus.conditions ?? []).filter(
    (c) => !KUBELET_CONDITIONS.includes(c.type) && !local.some((o) => o.type === c.type),
  );
  return { ...status, conditions: [...local, ...unowned] };
}

/**
 * Returns the strategic merge patch directives that delete the removed items of a list. `key` is
 * the merge key.
 */
const deleteDirectives = <K extends string>(
  key: K,
  before: readonly { [Key in K]?: string }[] = [],
  now: readonly { [Key in K]?: string }[],
) =>
  before
    .filter((old) => !now.some((item) => item[key] === old[key]))
    .map((old) => ({ [key]: old[key], $patch: "delete" }));

/**
 * Returns a fingerprint of the status fields that matter to other clients. The API server may
 * normalize other fields.
 */
function statusFingerprint(status: PodStatus | undefined): string {
  const conditions = (status?.conditions ?? [])
    .filter((c) => KUBELET_CONDITIONS.includes(c.type))
    .map((c) => `${c.type}=${c.status}`);
  return [status?.phase, ...conditions.sort()].join(" ");
}

/** Removes undefined fields, so that statuses can be compared. */
const plain = (status: PodStatus): unknown => readJson(JSON.stringify(status));
