import type { Clock } from "@flotilla/base";
import * as cri from "@flotilla/rpc/cri";
import { isRpcNotFound } from "../errors.ts";
import { LABEL } from "./labels.ts";
import {
  containerState,
  emptyObservation,
  fingerprint,
  ms,
  type ObservedContainer,
  type ObservedPod,
  type ObservedSandbox,
  observedContainer,
} from "./observed.ts";
import type { Runtime } from "./runtime.ts";

interface Cached {
  pod: ObservedPod;
  /** The start of the observation. Everything that was done before is included. */
  atMs: number;
}

/**
 * Caches the runtime state of all pods. Two list calls cover everything. Details such as exit codes
 * and IPs are fetched only once per container and state, because they don't change after that.
 * Invariants:
 * 1. `pods` contains no pod without containers and sandboxes.
 * 2. An observation never replaces one that began later.
 */
export class PodCache {
  private readonly runtime: Runtime;
  private readonly clock: Clock;
  private readonly pods = new Map<string, Cached>();
  private readonly details = new Map<string, { state: string; detail: ObservedContainer }>();
  private readonly addresses = new Map<string, string[]>();
  /** When each pod was found to be removed, so that an older observation doesn't resurrect it. */
  private readonly emptied = new Map<string, number>();
  private relistedMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime, clock: Clock) {
    this.runtime = runtime;
    this.clock = clock;
  }

  known(): ObservedPod[] {
    return [...this.pods.values()].map((c) => c.pod);
  }

  peek(uid: string): ObservedPod | undefined {
    return this.pods.get(uid)?.pod;
  }

  /** Returns the state of a pod at `sinceMs` (monotonic) or later. */
  async get(uid: string, sinceMs: number): Promise<ObservedPod> {
    const cached = this.pods.get(uid);
    if ((cached?.atMs ?? this.relistedMs) > sinceMs) return cached?.pod ?? emptyObservation(uid);
    return this.observe(uid);
  }

  /**
   * Reads the state of a pod for its worker. Since the worker knows the changes then, the next
   * relist doesn't report them again.
   */
  async observe(uid: string): Promise<ObservedPod> {
    const atMs = this.clock.monotonic();
    const pod = await this.fetch(uid);
    this.store(uid, pod, atMs);
    return pod;
  }

  /**
   * Reads the state of a pod for other callers. The next relist still reports all changes to the
   * pod's worker.
   */
  async fetch(uid: string): Promise<ObservedPod> {
    const labels = { [LABEL.podUid]: uid };
    const [sandboxes, containers] = await Promise.all([
      this.runtime.listPodSandboxes(labels),
      this.runtime.listContainers(labels),
    ]);
    return this.assemble(uid, sandboxes, containers);
  }

  /**
   * Reads the state of all pods. Returns the UIDs of those that have changed since the last
   * observation.
   */
  async relist(): Promise<string[]> {
    const atMs = this.clock.monotonic();
    const [sandboxes, containers] = await Promise.all([
      this.runtime.listPodSandboxes(),
      this.runtime.listContainers(),
    ]);
    const groups = group(sandboxes, containers);

    const changed: string[] = [];
    for (const [uid, found] of groups) {
      const cached = this.pods.get(uid);
      if (cached && fingerprint(cached.pod) === listedFingerprint(found)) {
        if (cached.atMs < atMs) cached.atMs = atMs;
        continue;
      }
      const pod = await this.assemble(uid, found.sandboxes, found.containers);
      if (this.store(uid, pod, atMs)) changed.push(uid);
    }
    for (const [uid, cached] of this.pods) {
      if (groups.has(uid) || cached.atMs > atMs) continue;
      this.pods.delete(uid);
      changed.push(uid);
    }

    this.relistedMs = atMs;
    for (const [uid, emptiedMs] of this.emptied) if (emptiedMs < atMs) this.emptied.delete(uid);
    this.prune(sandboxes, containers);
    return changed;
  }

  private store(uid: string, pod: ObservedPod, atMs: number): boolean {
    const cached = this.pods.get(uid);
    if (cached && cached.atMs > atMs) return false;
    if (pod.sandboxes.length + pod.containers.length === 0) {
      this.emptied.set(uid, atMs);
      return this.pods.delete(uid);
    }
    if ((this.emptied.get(uid) ?? Number.NEGATIVE_INFINITY) > atMs) return false;
    this.pods.set(uid, { pod, atMs });
    return true;
  }

  private async assemble(
    uid: string,
    sandboxes: cri.PodSandbox[],
    containers: cri.Container[],
  ): Promise<ObservedPod> {
    const [observedSandboxes, observedContainers] = await Promise.all([
      Promise.all(sandboxes.map((s) => this.sandbox(s))),
      Promise.all(containers.map((c) => this.container(c))),
    ]);
    const labels = sandboxes[0]?.labels ?? containers[0]?.labels ?? {};
    return {
      ...emptyObservation(uid, labels[LABEL.podName], labels[LABEL.podNamespace]),
      sandboxes: observedSandboxes.sort(
        (a, b) => b.attempt - a.attempt || b.createdAtMs - a.createdAtMs,
      ),
      containers: observedContainers
        .filter((c) => c !== undefined)
        .sort((a, b) => b.restartCount - a.restartCount || b.createdAtMs - a.createdAtMs),
    };
  }

  private async sandbox(listed: cri.PodSandbox): Promise<ObservedSandbox> {
    const ready = listed.state === cri.PodSandboxState.SANDBOX_READY;
    if (ready && !this.addresses.has(listed.id)) {
      const status = await this.runtime.podSandboxStatus(listed.id).catch(ignoreNotFound);
      const ips = [
        status?.network?.ip ?? "",
        ...(status?.network?.additionalIps ?? []).map((a) => a.ip),
      ].filter((ip) => ip !== "");
      // A sandbox may get its address late. It is read again in this case.
      if (ips.length > 0) this.addresses.set(listed.id, ips);
    }
    return {
      id: listed.id,
      attempt: listed.metadata?.attempt ?? 0,
      ready,
      createdAtMs: ms(listed.createdAt),
      ips: this.addresses.get(listed.id) ?? [],
    };
  }

  private async container(listed: cri.Container): Promise<ObservedContainer | undefined> {
    const state = containerState(listed.state);
    const known = this.details.get(listed.id);
    if (known?.state === state) return known.detail;
    const status = await this.runtime.containerStatus(listed.id).catch(ignoreNotFound);
    if (!status) return undefined;
    const detail = observedContainer(listed, status);
    this.details.set(listed.id, { state: detail.state, detail });
    return detail;
  }

  private prune(sandboxes: cri.PodSandbox[], containers: cri.Container[]): void {
    const alive = new Set([...sandboxes.map((s) => s.id), ...containers.map((c) => c.id)]);
    for (const id of this.details.keys()) if (!alive.has(id)) this.details.delete(id);
    for (const id of this.addresses.keys()) if (!alive.has(id)) this.addresses.delete(id);
  }
}

/**
 * Ignores the error that a sandbox or container was removed after it was listed. Any other error
 * makes the observation fail. Otherwise a container could seem to be missing, and would be
 * restarted.
 */
function ignoreNotFound(error: unknown): undefined {
  if (!isRpcNotFound(error)) throw error;
}

interface Listed {
  sandboxes: cri.PodSandbox[];
  containers: cri.Container[];
}

function group(sandboxes: cri.PodSandbox[], containers: cri.Container[]): Map<string, Listed> {
  const groups = new Map<string, Listed>();
  const of = (uid: string) => {
    const found = groups.get(uid) ?? { sandboxes: [], containers: [] };
    groups.set(uid, found);
    return found;
  };
  for (const s of sandboxes) {
    const uid = s.labels[LABEL.podUid];
    if (uid) of(uid).sandboxes.push(s);
  }
  for (const c of containers) {
    const uid = c.labels[LABEL.podUid];
    if (uid) of(uid).containers.push(c);
  }
  return groups;
}

function listedFingerprint(listed: Listed): string {
  return fingerprint({
    sandboxes: listed.sandboxes.map((s) => ({
      id: s.id,
      ready: s.state === cri.PodSandboxState.SANDBOX_READY,
    })),
    containers: listed.containers.map((c) => ({ id: c.id, state: containerState(c.state) })),
  });
}
