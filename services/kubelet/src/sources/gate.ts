import type { Node, Pod } from "@flotilla/api";
import { type Clock, sleep, withTimeout } from "@flotilla/base";
import { admit, beside, type Host, shortagesOf } from "../admission/admission.ts";
import { wantsHostPorts } from "../admission/host-ports.ts";
import { choosePreempted } from "../admission/preemption.ts";
import type { PodCache } from "../cri/pod-cache.ts";
import type { NodeNetwork } from "../node/network.ts";
import { gracePeriodOf, isCritical, podKey } from "../pods/pod.ts";
import type { PodFailure } from "../status/generate.ts";
import type { EventSink } from "../worker/kit.ts";
import type { PodWorkers } from "../worker/workers.ts";
import { refuse } from "./refuse.ts";

const ENDED_POLL_MS = 100;
const READ_NODE_MS = 5_000;

export interface GatePorts {
  clock: Clock;
  podCache: PodCache;
  workers: PodWorkers;
  network: NodeNetwork;
  events: EventSink;
  host(): Host;
  /** Asks the API server for this node's object, which may be newer than that of `host`. */
  readNode(signal: AbortSignal): Promise<Node | undefined>;
  /** Returns the pod's newest version from the API, or undefined if it was deleted. */
  newest(pod: Pod): Pod | undefined;
}

/** Admits pods of the API, or refuses them for good. A pod that was admitted isn't checked again. */
export class PodGate {
  private readonly ports: GatePorts;
  /** Admitted pods that still wait for the forwarding of host ports, or for the end of other pods. */
  private readonly waiting = new Map<string, Pod>();

  constructor(ports: GatePorts) {
    this.ports = ports;
  }

  /** @param node the node's object, if it was just read for this pod */
  enter(pod: Pod, node?: Node): void {
    const { podCache, workers, network } = this.ports;
    const uid = pod.metadata.uid!;
    const running = podCache.peek(uid) !== undefined;
    const decided = running || pod.metadata.deletionTimestamp || (pod.status?.phase ?? "Pending") !== "Pending";
    // The pod is waiting already. It will start with its newest version.
    if (!decided && this.waiting.has(uid)) return;
    const others = [...workers.neighbours(pod), ...this.waiting.values()];
    const host = { ...this.ports.host(), ...(node && { node }) };
    let refusal = decided ? undefined : admit(pod, others, host);
    let room: Promise<unknown> | undefined;
    if (refusal && isCritical(pod)) {
      refusal = admit(pod, others, host, "unlimited");
      if (!refusal) [refusal, room] = this.makeRoom(pod, others);
    }
    if (refusal?.reason === "NodeAffinity" && !node) return void this.enterWithNewestNode(pod);
    // The first pod with a host port has to wait until the network can forward ports.
    const forwarding = !refusal && wantsHostPorts([pod]) ? network.update({ hostPorts: true }) : undefined;
    // A pod that is running already needs its worker at once. Otherwise the kubelet would stop it as an unknown pod.
    if (running || !(forwarding || room)) {
      this.waiting.delete(uid);
      workers.update(pod);
      if (refusal) refuse(this.ports, pod, refusal);
      return;
    }
    this.waiting.set(uid, pod);
    void Promise.all([forwarding, room]).then(() => {
      if (this.waiting.get(uid) !== pod) return;
      this.waiting.delete(uid);
      const newest = this.ports.newest(pod);
      if (newest) workers.update(newest);
    });
  }

  /** The scheduler may have seen a new label of the node before this kubelet has. The pod must not fail because of that. */
  private async enterWithNewestNode(pod: Pod): Promise<void> {
    const { clock, workers } = this.ports;
    // If the API server doesn't respond, the cached node decides.
    const node = await withTimeout(clock, READ_NODE_MS, (signal) => this.ports.readNode(signal)).catch(() => undefined);
    const newest = this.ports.newest(pod);
    if (newest && !workers.get(pod.metadata.uid!)) this.enter(newest, node ?? this.ports.host().node);
  }

  /** Starts a static pod in any case. If there aren't enough resources, other pods are ended. */
  enterStatic(pod: Pod): void {
    const { podCache, workers } = this.ports;
    // An older version of the same pod ends by itself.
    const others = workers.neighbours(pod).filter((other) => podKey(other) !== podKey(pod));
    if (!podCache.peek(pod.metadata.uid!)) this.makeRoom(pod, others);
    workers.update(pod);
  }

  /**
   * Ends other pods, so that a critical one fits. Returns the failure if this isn't possible. Otherwise returns undefined and a
   * promise that resolves when the pods have ended, if there are any.
   */
  private makeRoom(pod: Pod, all: readonly Pod[]): [PodFailure] | [undefined, Promise<unknown> | undefined] {
    const others = beside(pod, all);
    const shortages = shortagesOf(pod, others, this.ports.host());
    if (shortages.length === 0) return [undefined, undefined];
    const victims = choosePreempted(pod, others, shortages);
    if (!victims) {
      const missing = shortages.map(({ name, requested, used, capacity }) => `(res: ${name}, q: ${used + requested - capacity}), `);
      const why = `preemption: error finding a set of pods to preempt: no set of running pods found to reclaim resources: [${missing.join("")}]`;
      const message = `Unexpected error while attempting to recover from admission failure: ${why}`;
      return [{ reason: "UnexpectedAdmissionError", message }];
    }
    for (const victim of victims) this.preempt(victim);
    return [undefined, Promise.all(victims.map((victim) => this.ended(victim)))];
  }

  private preempt(pod: Pod): void {
    const worker = this.ports.workers.get(pod.metadata.uid!);
    this.waiting.delete(pod.metadata.uid!);
    const failure = {
      reason: "Preempting",
      message: "Preempted in order to admit critical pod",
      disruption: "Pod was preempted by Kubelet to accommodate a critical pod.",
    };
    if (!worker) {
      // The pod was still waiting. It gets a worker only to report that it has failed.
      this.ports.workers.update(pod);
    } else if (worker.phase.kind !== "syncing") return;
    this.ports.events.emit(pod, "Warning", failure.reason, failure.message);
    this.ports.workers.get(pod.metadata.uid!)?.end(gracePeriodOf(pod), failure);
  }

  private async ended(pod: Pod): Promise<void> {
    while (this.ports.workers.get(pod.metadata.uid!)?.phase.kind === "ending") await sleep(this.ports.clock, ENDED_POLL_MS);
  }
}
