import { isNotFound, type Node, Nodes, type Pod, Pods } from "@flotilla/api";
import { sleep } from "@flotilla/base";
import { type ApiClient, createEventRecorder, createInformerFactory, type Informer } from "@flotilla/client";
import { computePodActions } from "@flotilla/kubelet/actions/compute.ts";
import { hasRunning, latest, type ObservedPod } from "@flotilla/kubelet/cri/observed.ts";
import { createPodEvents } from "@flotilla/kubelet/events/pod-events.ts";
import { NodeAgent } from "@flotilla/kubelet/node/agent.ts";
import { runLease } from "@flotilla/kubelet/node/lease.ts";
import type { NodeIdentity } from "@flotilla/kubelet/node/registration.ts";
import { allContainers, gracePeriodOf, isTerminalPhase } from "@flotilla/kubelet/pods/pod.ts";
import { ProbeManager } from "@flotilla/kubelet/probes/manager.ts";
import { createApiFacts } from "@flotilla/kubelet/sources/api-facts.ts";
import { podsOf } from "@flotilla/kubelet/sources/known-pods.ts";
import { generatePodStatus } from "@flotilla/kubelet/status/generate.ts";
import { StatusWriter } from "@flotilla/kubelet/status/writer.ts";
import { attachProbes } from "@flotilla/kubelet/worker/attach-probes.ts";
import type { EventSink } from "@flotilla/kubelet/worker/kit.ts";
import type { NodeContainers } from "../../containers/node-containers.ts";
import type { PodNetwork } from "../../network/pod-network.ts";
import type { Program } from "../../world/machine.ts";
import type { SimProcess } from "../../world/process.ts";
import { accessOfNode, connect } from "../access.ts";
import { factsOf } from "./facts.ts";
import { identityOf, reportOf } from "./node.ts";
import type { KubeletPort } from "./port.ts";
import { NO_REACH, reachFrom } from "./reach.ts";
import type { HollowRuntime } from "./runtime.ts";
import { kubeletPort } from "./server.ts";
import { Starts } from "./starts.ts";

export interface KubeletOptions {
  readonly node: string;
  readonly address: string;
  readonly servers: readonly string[];
  readonly runtime: HollowRuntime;
  /** The labels and taints with which the node registers. */
  readonly registration?: Partial<Pick<NodeIdentity, "labels" | "taints">>;
  /** What runs in the containers. Without it, they only have states. */
  readonly inside?: KubeletInside;
}

export interface KubeletInside {
  readonly containers: NodeContainers;
  readonly network: PodNetwork;
  /** Called when the kubelet listens. */
  readonly listens: (port: KubeletPort) => void;
}

/** Upstream's defaults. */
const LEASE_S = 40;
const STATUS_PERIOD_MS = 10_000;
const RETRY_MS = 1_000;
/** A change in the runtime is noticed after this time at the latest. */
const RELIST_MS = 1000;

const SILENT: EventSink = { emit() {} };

/**
 * A kubelet without a machine. Registration, lease, decisions about pods, probes, logs and the writing of statuses are the real code. Only
 * what would touch a machine is missing.
 */
export function kubelet(options: KubeletOptions): Program {
  return (process) => new HollowKubelet(process, options).start();
}

class HollowKubelet {
  private readonly process: SimProcess;
  private readonly options: KubeletOptions;
  private readonly client: ApiClient;
  private readonly pods: Informer<Pod>;
  private readonly status: StatusWriter;
  private readonly events: EventSink;
  private readonly starts: Starts;
  private readonly probes: ProbeManager;
  private readonly stopping = new Set<string>();
  private readonly confirming = new Set<string>();
  private readonly signal = new AbortController().signal;

  constructor(process: SimProcess, options: KubeletOptions) {
    this.process = process;
    this.options = options;
    const { clock, random, log } = process;
    const { node, address, servers, runtime, inside } = options;
    const client = connect(process, accessOfNode(node, servers));
    this.client = client;
    const informers = createInformerFactory({ clock, random, log, client });
    this.pods = informers.informer(Pods, podsOf(node));
    this.status = new StatusWriter({ clock, random, log, client, apiPod: (pod) => this.find(pod.metadata.uid!) }, this.signal);
    const recorder = createEventRecorder({ client, clock, log }, { component: "kubelet", host: node });
    const events = inside ? createPodEvents(recorder) : SILENT;
    this.events = events;
    const changed = (uid: string) => this.sync(uid);
    const { allocatable } = reportOf(node, address, 0).devices;
    const contents = inside && { ...inside, facts: createApiFacts({ client, clock, informers }), node, address, allocatable };
    const failed = (uid: string) => {
      const pod = this.find(uid);
      if (pod) this.publish(pod, runtime.observe(uid), false);
    };
    this.starts = new Starts({ clock, log, runtime, events, contents, failed, retry: changed });
    this.probes = new ProbeManager({
      ...{ clock, random, changed },
      reach: inside ? reachFrom(clock, { address, node, enter: process.enter }, inside) : NO_REACH,
      starved: async () => false,
      event: (pod, container, reason, message) => events.emit(pod, "Warning", reason, message, container),
    });
    informers.start(this.signal);
  }

  start(): void {
    const { client, process, signal } = this;
    const { node, address, runtime, registration } = this.options;
    const { clock, log } = process;
    const recorder = createEventRecorder({ client, clock, log }, { component: "kubelet", host: node });
    const event = (reason: string, message: string) =>
      recorder.event({ apiVersion: "v1", kind: "Node", name: node, uid: node }, "Normal", reason, message);
    const report = async () => reportOf(node, address, clock.now());
    const agent = new NodeAgent({ clock, log, client, report, event, seen() {} }, { ...identityOf(node), ...registration }, true);
    // While this kubelet was paused, its node may have been declared dead.
    const nodes = createInformerFactory({ clock, random: process.random, log, client });
    const observed = (object: Node) => agent.observed(object);
    nodes.informer(Nodes, { fieldSelector: `metadata.name=${node}` }).subscribe({ add: observed, update: observed, delete() {} });
    nodes.start(signal);
    void agent.run(STATUS_PERIOD_MS, signal);
    void runLease({ client, clock, log, node: () => undefined }, node, LEASE_S, signal);
    runtime.changed = (uid) => void clock.setTimeout(() => this.sync(uid), process.random.next() * RELIST_MS);
    this.pods.subscribe({
      add: (pod) => this.sync(pod.metadata.uid),
      update: (pod, old) => {
        this.status.reconcile(pod.metadata.uid, pod);
        if (pod.metadata.uid !== old.metadata.uid) this.sync(old.metadata.uid);
        this.sync(pod.metadata.uid);
      },
      delete: (pod) => this.sync(pod.metadata.uid),
    });
    // Pods that were deleted while the kubelet was down are only in the runtime.
    void this.pods.synced().then(() => {
      for (const { metadata } of [...this.pods.lister.list(), ...runtime.pods]) this.sync(metadata.uid!);
    });
    this.listen();
  }

  private listen(): void {
    const { inside, runtime } = this.options;
    const { clock } = this.process;
    const look = async (uid: string) => runtime.observe(uid);
    const byName = (namespace: string, name: string) => this.pods.lister.get(name, namespace);
    const served = { sources: { byName }, kit: { clock, podCache: { look, get: look } }, status: this.status, runtime };
    inside?.listens(kubeletPort(this.process, { ...served, containers: inside.containers }));
  }

  private find(uid: string): Pod | undefined {
    return this.pods.lister.list().find(({ metadata }) => metadata.uid === uid);
  }

  /** Compares what the API wants of a pod with what the runtime has, and does the next step. */
  private sync(uid: string): void {
    if (!this.pods.hasSynced()) return;
    const { runtime } = this.options;
    const pod = this.find(uid);
    const observed = runtime.observe(uid);
    if (!pod) return this.forget(uid, observed);
    const over = pod.metadata.deletionTimestamp !== undefined || isTerminalPhase(this.status.current(pod).phase);
    if (over) return this.end(pod, observed);
    if (isTerminalPhase(this.publish(pod, observed, false))) return this.end(pod, observed);
    this.run(pod, observed);
  }

  private run(pod: Pod, observed: ObservedPod): void {
    const { runtime } = this.options;
    const uid = pod.metadata.uid!;
    const actions = computePodActions(pod, observed, this.probes);
    if (actions.kind === "reset" || (actions.kind === "recreate" && !actions.create)) return;
    if (actions.kind === "adjust")
      for (const { container, message, grace_s } of actions.kills) this.stopContainer(pod, container.id, message, grace_s);
    const init = [actions.init ?? []].flat();
    const isFree = (name: string) => !["created", "running"].includes(latest(observed, name)?.state ?? "");
    const wanted = [...init, ...actions.containers].filter(({ name }) => actions.kind === "recreate" || isFree(name));
    if (wanted.length === 0) return;
    const sandbox = actions.kind === "recreate" ? runtime.createSandbox(pod, actions.attempt) : actions.sandboxId;
    for (const container of wanted) void this.starts.start(pod, sandbox, container, runtime.observe(uid));
  }

  private stopContainer(pod: Pod, id: string, message: string, grace_s = gracePeriodOf(pod)): void {
    if (this.stopping.has(id)) return;
    this.stopping.add(id);
    const { name } = this.options.runtime.observe(pod.metadata.uid!).containers.find((one) => one.id === id)!;
    const container = allContainers(pod).find((one) => one.name === name);
    this.events.emit(pod, "Normal", "Killing", message, container);
    this.options.runtime.stopContainer(pod.metadata.uid!, id, grace_s);
  }

  /** Stops a pod for good. Only when nothing of it runs any more, its last status is written and its object may go. */
  private end(pod: Pod, observed: ObservedPod): void {
    const uid = pod.metadata.uid!;
    if (hasRunning(observed)) {
      if (this.stopping.has(uid)) return;
      this.stopping.add(uid);
      this.probes.stopLiveness(uid);
      this.publish(pod, observed, false);
      for (const { name, state } of observed.containers) {
        const container = allContainers(pod).find((one) => one.name === name);
        if (state === "running") this.events.emit(pod, "Normal", "Killing", `Stopping container ${name}`, container);
      }
      this.options.runtime.stop(uid, gracePeriodOf(pod));
      return;
    }
    this.publish(pod, observed, true);
    if (pod.metadata.deletionTimestamp !== undefined) void this.confirm(pod);
  }

  private async confirm({ metadata }: Pod): Promise<void> {
    const uid = metadata.uid!;
    if (this.confirming.has(uid)) return;
    this.confirming.add(uid);
    await this.status.flush(uid);
    const options = { namespace: metadata.namespace!, gracePeriodSeconds: 0, preconditions: { uid } };
    const failed = await this.client.delete(Pods, metadata.name!, options).then(
      () => false,
      (error) => !isNotFound(error),
    );
    this.confirming.delete(uid);
    if (!failed) return;
    await sleep(this.process.clock, RETRY_MS);
    this.sync(uid);
  }

  /** Removes a pod that the API doesn't have any more. */
  private forget(uid: string, observed: ObservedPod): void {
    const { runtime } = this.options;
    this.status.forget(uid);
    this.starts.forget(uid);
    this.probes.retain(uid, new Set());
    if (!hasRunning(observed)) return runtime.remove(uid);
    if (this.stopping.has(uid)) return;
    this.stopping.add(uid);
    runtime.stop(uid, 1);
  }

  private publish(pod: Pod, observed: ObservedPod, terminal: boolean): string | undefined {
    const previous = this.status.current(pod);
    const { address, inside } = this.options;
    if (!terminal) attachProbes({ probes: this.probes, node: { hostIPs: () => [address] } }, pod, observed, previous);
    const status = generatePodStatus(pod, observed, {
      ...factsOf(pod, observed, { probes: this.probes, starts: this.starts, containers: inside?.containers }),
      previous,
      hostIPs: [address],
      now_ms: this.process.clock.now(),
      terminal,
    });
    this.status.set(pod, status);
    return status.phase;
  }
}
