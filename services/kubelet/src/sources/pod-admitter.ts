import type { Node } from "@flotilla/api";
import { type Clock, sleep, withTimeout } from "@flotilla/base";
import {
  type AdmissionContext,
  admit,
  findShortages,
  otherActivePods,
} from "../admission/admission.ts";
import { needsHostPorts } from "../admission/host-ports.ts";
import { getPodsToPreempt } from "../admission/preemption.ts";
import type { PodCache } from "../cri/pod-cache.ts";
import type { NodeNetwork } from "../node/network.ts";
import { getGracePeriod, isCritical, isTerminalPhase, type Pod, podKey } from "../pods/pod.ts";
import type { PodFailure } from "../status/generate.ts";
import type { EventSink } from "../worker/deps.ts";
import type { PodWorkers } from "../worker/pod-workers.ts";
import { withInitialAllocation } from "../worker/resize/allocation.ts";
import { rejectPod } from "./reject.ts";

const TERMINATION_POLL_MS = 100;
const READ_NODE_MS = 5_000;

export interface PodAdmitterDeps {
  clock: Clock;
  podCache: PodCache;
  workers: PodWorkers;
  network: NodeNetwork;
  events: EventSink;
  host(pod: Pod): AdmissionContext;
  /**
   * Fetches this node's Node object from the API server. It may be newer than the Node object in
   * `host`.
   */
  readNode(signal: AbortSignal): Promise<Node | undefined>;
  /** Returns the pod's newest version from the API, or undefined if it was deleted. */
  newest(pod: Pod): Pod | undefined;
}

/**
 * Admits pods, or rejects them permanently. As upstream (HandlePodAdditions in
 * pkg/kubelet), each kubelet process checks a pod once. After a restart, it therefore rejects
 * running pods that no longer fit the node.
 */
export class PodAdmitter {
  private readonly deps: PodAdmitterDeps;
  /** Admitted pods that still wait for host port forwarding, or for preempted pods to terminate. */
  private readonly waiting = new Map<string, Pod>();

  /** The UIDs of the pods whose admission waits for a read of the Node. */
  private readonly undecided = new Set<string>();

  constructor(deps: PodAdmitterDeps) {
    this.deps = deps;
  }

  /** Returns whether a pod is about to get a worker. Such a pod is not an orphan. */
  isPending(uid: string): boolean {
    return this.undecided.has(uid) || this.waiting.has(uid);
  }

  /**
   * Admits or rejects a pod.
   * @param node the node's object, if it was just read for this pod
   */
  admit(pod: Pod, node?: Node): void {
    const { podCache, workers, network } = this.deps;
    const uid = pod.metadata.uid;
    const running = podCache.peek(uid) !== undefined;
    const isOver = pod.metadata.deletionTimestamp || isTerminalPhase(pod.status?.phase);
    // The pod is waiting already. It will start with its newest version.
    if (!isOver && this.waiting.has(uid)) return;

    const others = [
      ...workers.otherActivePods(pod),
      ...[...this.waiting.values()].map(withInitialAllocation),
    ];
    const host = { ...this.deps.host(pod), ...(node && { node }) };
    // A resize that is still pending doesn't count.
    const allocated = withInitialAllocation(pod);
    let rejection = isOver ? undefined : admit(allocated, others, host);

    let preemption: Promise<unknown> | undefined;
    if (rejection && isCritical(pod)) {
      rejection = admit(allocated, others, host, "unlimited");
      if (!rejection) [rejection, preemption] = this.preemptFor(allocated, others, host);
    }
    if (rejection?.reason === "NodeAffinity" && !node) return void this.admitWithFreshNode(pod);

    // The first pod with a host port has to wait until the network can forward ports.
    const forwarding =
      !rejection && needsHostPorts([pod]) ? network.update({ hostPorts: true }) : undefined;
    // A pod that is running already needs its worker immediately. Otherwise the kubelet would stop
    // it as an unknown pod.
    if (running || !(forwarding || preemption)) {
      this.waiting.delete(uid);
      workers.update(pod);
      if (rejection) rejectPod(this.deps, pod, rejection);
      return;
    }

    this.waiting.set(uid, pod);
    void Promise.all([forwarding, preemption]).then(() => {
      if (this.waiting.get(uid) !== pod) return;
      this.waiting.delete(uid);
      const newest = this.deps.newest(pod);
      if (newest) workers.update(newest);
    });
  }

  /**
   * Reads the Node again, and repeats a pod's admission. The scheduler may have observed a new node
   * label before this kubelet has. The pod must not fail because of that.
   */
  private async admitWithFreshNode(pod: Pod): Promise<void> {
    const { clock, workers } = this.deps;
    this.undecided.add(pod.metadata.uid);
    // If the API server doesn't respond, the cached node decides.
    const node = await withTimeout(clock, READ_NODE_MS, (signal) =>
      this.deps.readNode(signal),
    ).catch(() => undefined);
    this.undecided.delete(pod.metadata.uid);
    const newest = this.deps.newest(pod);
    if (newest && !workers.get(pod.metadata.uid)) {
      this.admit(newest, node ?? this.deps.host(pod).node);
    }
  }

  /**
   * Admits or rejects a static pod. A rejected one stays so until its manifest changes or the
   * kubelet restarts, and gets no mirror pod.
   */
  admitStatic(pod: Pod): void {
    const { workers } = this.deps;
    // An older version of the same pod terminates anyway.
    const others = workers.otherActivePods(pod).filter((other) => podKey(other) !== podKey(pod));
    const host = this.deps.host(pod);
    const rejection =
      admit(pod, others, host, "unlimited") ?? this.preemptFor(pod, others, host)[0];
    workers.update(pod, () => {
      if (rejection) rejectPod(this.deps, pod, rejection);
    });
  }

  /**
   * Preempts other pods so that a critical one fits. Returns the failure if that isn't possible.
   * Otherwise returns undefined and, if there are victims, a promise that resolves when they have
   * terminated.
   */
  private preemptFor(
    pod: Pod,
    all: readonly Pod[],
    host: AdmissionContext,
  ): [PodFailure] | [undefined, Promise<unknown> | undefined] {
    const others = otherActivePods(pod, all);
    const shortages = findShortages(pod, others, host);
    if (shortages.length === 0) return [undefined, undefined];
    const victims = getPodsToPreempt(pod, others, shortages);
    if (!victims) {
      const missing = shortages.map(
        ({ name, requested, used, capacity }) =>
          `(res: ${name}, q: ${used + requested - capacity}), `,
      );
      const why = `preemption: error finding a set of pods to preempt: no set of running pods found to reclaim resources: [${missing.join("")}]`;
      const message = `Unexpected error while attempting to recover from admission failure: ${why}`;
      return [{ reason: "UnexpectedAdmissionError", message }];
    }
    for (const victim of victims) this.preempt(victim);
    return [undefined, Promise.all(victims.map((victim) => this.waitForTermination(victim)))];
  }

  private preempt(pod: Pod): void {
    const worker = this.deps.workers.get(pod.metadata.uid);
    this.waiting.delete(pod.metadata.uid);
    const failure = {
      maySucceed: true,
      reason: "Preempting",
      message: "Preempted in order to admit critical pod",
      disruption: "Pod was preempted by Kubelet to accommodate a critical pod.",
    };
    if (!worker) {
      // The pod was still waiting. It gets a worker only to report that it has failed.
      this.deps.workers.update(pod);
    } else if (worker.phase.kind !== "syncing") {
      return;
    }
    this.deps.events.emit(pod, "Warning", failure.reason, failure.message);
    this.deps.workers.get(pod.metadata.uid)?.terminate(getGracePeriod(pod), failure);
  }

  private async waitForTermination(pod: Pod): Promise<void> {
    while (this.deps.workers.get(pod.metadata.uid)?.phase.kind === "terminating") {
      await sleep(this.deps.clock, TERMINATION_POLL_MS);
    }
  }
}
