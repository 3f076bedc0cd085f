import { isPodTerminal, isPodTerminating, type Node, type Pod } from "@flotilla/api";
import type { Cache } from "./cache.ts";
import type { PodNominator } from "./nominations.ts";
import type { ClusterEvent } from "./plugin.ts";
import { awaitsClaims } from "./plugins/dynamic-resources.ts";
import { getSchedulerName } from "./scheduler-name.ts";
import type { SchedulingQueue } from "./scheduling-queue.ts";
import type { SchedulerSources } from "./sources.ts";

export interface EventHandlerDeps {
  cache: Cache;
  nominations: PodNominator;
  queue: SchedulingQueue;
  /** Returns whether this process has a profile for pods that request the scheduler `name`. */
  schedules(name: string): boolean;
  /** Called after every change. */
  notify(): void;
  /** Called for each pod with scheduling gates. */
  gated(pod: Pod): void;
}

/** Updates the cache and the queue with the events of the sources. */
export function watchCluster(sources: SchedulerSources, deps: EventHandlerDeps): void {
  const { cache, queue, nominations } = deps;

  const notify = (event: ClusterEvent) => {
    queue.onClusterEvent(event);
    deps.notify();
  };

  sources.nodes.subscribe({
    add(node) {
      cache.setNode(node);
      notify("node-added");
    },
    update(node, old) {
      cache.setNode(node);
      if (nodeChanged(node, old)) notify("node-changed");
    },
    delete(node) {
      cache.removeNode(node.metadata.name);
      notify("node-removed");
    },
  });

  const onPodUpdate = (pod: Pod, old?: Pod) => {
    if (isPodTerminal(pod)) return onPodDelete(pod);
    if (pod.spec.nodeName) {
      const event = storeBound(deps, pod, old);
      return event && notify(event);
    }

    if (!deps.schedules(getSchedulerName(pod))) return;
    if (isPodTerminating(pod)) return onPodTerminating(pod, old);
    if (isGated(pod)) return deps.gated(pod);
    if (awaitsClaims(pod)) return;
    if (cache.isAssumed(pod)) return; // its bind is still in flight

    if (pod.status?.nominatedNodeName) {
      nominations.set(pod, pod.status.nominatedNodeName);
    } else if (old?.status?.nominatedNodeName) {
      nominations.remove(pod);
    }
    queue.set(pod, { changed: old !== undefined && podChanged(pod, old) });
    // The capacity that was reserved for the pod is free for others now.
    if (
      old?.status?.nominatedNodeName &&
      old.status.nominatedNodeName !== pod.status?.nominatedNodeName
    ) {
      queue.onClusterEvent("pod-removed");
    }
    deps.notify();
  };

  /**
   * Removes the nomination of a deleted pod that waits for a finalizer. The pod stays in the queue,
   * so that an event reports that it is skipped.
   */
  const onPodTerminating = (pod: Pod, old?: Pod) => {
    if (cache.isAssumed(pod) || isGated(pod) || awaitsClaims(pod)) return onPodDelete(pod);
    nominations.remove(pod);
    queue.set(pod, { changed: false });
    if (old?.status?.nominatedNodeName) queue.onClusterEvent("pod-removed");
    deps.notify();
  };

  const onPodDelete = (pod: Pod) => {
    const placed = pod.spec.nodeName || pod.status?.nominatedNodeName || cache.isAssumed(pod);
    cache.removePod(pod);
    queue.remove(pod);
    nominations.remove(pod);
    if (placed) notify("pod-removed");
  };

  sources.pods.subscribe({
    add: (pod) => onPodUpdate(pod),
    update: onPodUpdate,
    delete: onPodDelete,
  });
  watchOthers(sources, notify);
}

const isGated = (pod: Pod): boolean => (pod.spec.schedulingGates ?? []).length > 0;

/** Watches the kinds other than nodes and pods, which plugins read through the listers. */
function watchOthers(sources: SchedulerSources, notify: (event: ClusterEvent) => void): void {
  const service = () => notify("service-changed");
  sources.services.subscribe({ add: service, update: service, delete: service });
  // Changes of these kinds trigger nothing.
  for (const informer of sources.owners) informer.subscribe({});
  sources.budgets.subscribe({});
  const storage = () => {
    sources.volumeBinder.changed();
    notify("volumes-changed");
  };
  for (const informer of sources.storage) {
    informer.subscribe({ add: storage, update: storage, delete: storage });
  }
  const devices = () => notify("claims-changed");
  for (const informer of sources.devices) {
    informer.subscribe({ add: devices, update: devices, delete: devices });
  }
  const classes = () => notify("device-classes-changed");
  sources.deviceClasses.subscribe({ add: classes, update: classes });
}

/** Stores a pod that has a node, and returns what this means for the pods that wait. */
function storeBound(
  { cache, queue, nominations }: EventHandlerDeps,
  pod: Pod,
  old: Pod | undefined,
): ClusterEvent | undefined {
  const assumed = cache.isAssumed(pod);
  const before = cache.findRequests(pod) ?? [];
  cache.setPod(pod);
  queue.remove(pod);
  nominations.remove(pod);
  if (!old?.spec?.nodeName) return "pod-added";
  // A resize frees capacity only when the kubelet has actuated it, and then only the status
  // changes.
  const after = cache.findRequests(pod);
  const shrunk = [...before].some(([name, amount]) => (after?.get(name) ?? 0) < amount);
  return shrunk || (podChanged(pod, old) && !assumed) ? "pod-changed" : undefined;
}

/**
 * Returns whether a field has changed that plugins read. Heartbeats update a node many times a
 * minute, and these updates must not count.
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
  return (
    JSON.stringify([pod.spec, pod.metadata.labels]) !==
    JSON.stringify([old.spec, old.metadata.labels])
  );
}
