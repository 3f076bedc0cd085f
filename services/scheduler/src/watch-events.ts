import { isPodTerminal, isPodTerminating, type Node, type Pod } from "@flotilla/api";
import type { Cache } from "./cache.ts";
import type { Nominations } from "./nominations.ts";
import type { ClusterEvent } from "./plugin.ts";
import { awaitsClaims } from "./plugins/dynamic-resources.ts";
import type { Queue } from "./queue.ts";
import { schedulerOf } from "./scheduler-name.ts";
import type { SchedulerSources } from "./sources.ts";

export interface WatchPorts {
  cache: Cache;
  nominations: Nominations;
  queue: Queue;
  /** Whether this process has a profile for pods that request the scheduler `name`. */
  schedules(name: string): boolean;
  /** Called after every change. */
  poke(): void;
  /** Called for each pod with scheduling gates. */
  gated(pod: Pod): void;
}

/** Updates the cache and the queue with the events of the sources. */
export function watchCluster(sources: SchedulerSources, ports: WatchPorts): void {
  const { cache, queue, nominations } = ports;
  const happened = (event: ClusterEvent) => {
    queue.moved(event);
    ports.poke();
  };
  sources.nodes.subscribe({
    add(node) {
      cache.setNode(node);
      happened("node-added");
    },
    update(node, old) {
      cache.setNode(node);
      if (nodeChanged(node, old)) happened("node-changed");
    },
    delete(node) {
      cache.removeNode(node.metadata.name);
      happened("node-removed");
    },
  });
  const seen = (pod: Pod, old?: Pod) => {
    if (isPodTerminal(pod)) return gone(pod);
    if (pod.spec.nodeName) {
      const event = storeBound(ports, pod, old);
      return event && happened(event);
    }
    if (!ports.schedules(schedulerOf(pod))) return;
    if (isPodTerminating(pod)) return leaving(pod, old);
    if (isGated(pod)) return ports.gated(pod);
    if (awaitsClaims(pod)) return;
    if (cache.isAssumed(pod)) return; // its bind has not ended yet
    if (pod.status?.nominatedNodeName) nominations.set(pod, pod.status.nominatedNodeName);
    else if (old?.status?.nominatedNodeName) nominations.remove(pod);
    queue.set(pod, old !== undefined && podChanged(pod, old));
    // The room that was kept for the pod is free for others now.
    if (old?.status?.nominatedNodeName && old.status.nominatedNodeName !== pod.status?.nominatedNodeName) queue.moved("pod-removed");
    ports.poke();
  };
  /** No room is kept for a deleted pod that waits for a finalizer. It stays in the queue, so that its next turn tells why it gets no node. */
  const leaving = (pod: Pod, old?: Pod) => {
    if (cache.isAssumed(pod) || isGated(pod) || awaitsClaims(pod)) return gone(pod);
    nominations.remove(pod);
    queue.set(pod, false);
    if (old?.status?.nominatedNodeName) queue.moved("pod-removed");
    ports.poke();
  };
  const gone = (pod: Pod) => {
    const placed = pod.spec.nodeName || pod.status?.nominatedNodeName || cache.isAssumed(pod);
    cache.removePod(pod);
    queue.remove(pod);
    nominations.remove(pod);
    if (placed) happened("pod-removed");
  };
  sources.pods.subscribe({ add: (pod) => seen(pod), update: seen, delete: gone });
  watchOthers(sources, happened);
}

const isGated = (pod: Pod): boolean => (pod.spec.schedulingGates ?? []).length > 0;

/** Watches the kinds other than nodes and pods, which plug-ins read through the listers. */
function watchOthers(sources: SchedulerSources, happened: (event: ClusterEvent) => void): void {
  const service = () => happened("service-changed");
  sources.services.subscribe({ add: service, update: service, delete: service });
  // Changes of these kinds trigger nothing.
  for (const informer of sources.owners) informer.subscribe({});
  sources.budgets.subscribe({});
  const storage = () => {
    sources.volumeBook.changed();
    happened("volumes-changed");
  };
  for (const informer of sources.storage) informer.subscribe({ add: storage, update: storage, delete: storage });
  const devices = () => happened("claims-changed");
  for (const informer of sources.devices) informer.subscribe({ add: devices, update: devices, delete: devices });
  const classes = () => happened("device-classes-changed");
  sources.deviceClasses.subscribe({ add: classes, update: classes });
}

/** Stores a pod that has a node, and returns what this means for the pods that wait. */
function storeBound({ cache, queue, nominations }: WatchPorts, pod: Pod, old: Pod | undefined): ClusterEvent | undefined {
  const assumed = cache.isAssumed(pod);
  const before = cache.requestsOf(pod) ?? [];
  cache.setPod(pod);
  queue.remove(pod);
  nominations.remove(pod);
  if (!old?.spec?.nodeName) return "pod-added";
  // A resize frees room only when the kubelet has carried it out, and then nothing but the status changes.
  const after = cache.requestsOf(pod);
  const shrunk = [...before].some(([name, amount]) => (after?.get(name) ?? 0) < amount);
  return shrunk || (podChanged(pod, old) && !assumed) ? "pod-changed" : undefined;
}

/**
 * Whether a field has changed that plug-ins read. Heartbeats update a node many times a minute, and these updates must not count.
 */
function nodeChanged(node: Node, old: Node): boolean {
  const relevant = ({ metadata, spec, status }: Node) =>
    JSON.stringify([
      metadata.labels,
      spec?.taints,
      spec?.unschedulable,
      status?.allocatable,
      status?.declaredFeatures,
      status?.conditions?.map((c) => [c.type, c.status]),
    ]);
  return relevant(node) !== relevant(old);
}

function podChanged(pod: Pod, old: Pod): boolean {
  return JSON.stringify([pod.spec, pod.metadata.labels]) !== JSON.stringify([old.spec, old.metadata.labels]);
}
