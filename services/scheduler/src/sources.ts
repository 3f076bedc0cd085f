import {
  CSIDrivers,
  CSINodes,
  CSIStorageCapacities,
  DeviceClasses,
  Namespaces,
  Nodes,
  PersistentVolumeClaims,
  PersistentVolumes,
  PodDisruptionBudgets,
  Pods,
  ReplicaSets,
  ReplicationControllers,
  ResourceClaims,
  ResourceSlices,
  Services,
  StatefulSets,
  StorageClasses,
  VolumeAttachments,
} from "@flotilla/api";
import type { Clock, Random } from "@flotilla/base";
import type { ApiClient, EventRecorder, InformerFactory } from "@flotilla/client";
import { DeviceBook } from "./devices/device-book.ts";
import type { Listers } from "./plugin.ts";
import { VolumeBook } from "./volumes/volume-book.ts";

interface Ports {
  client: ApiClient;
  clock: Clock;
  random: Random;
  informers: InformerFactory;
  recorder(schedulerName: string): EventRecorder;
}

/** What the scheduler reads: copies of all objects that decide about the nodes of pods. */
export type SchedulerSources = ReturnType<typeof createSources>;

export function createSources(ports: Ports) {
  const { informers } = ports;
  const [pods, nodes, services] = [informers.informer(Pods), informers.informer(Nodes), informers.informer(Services)];
  const [replicaSets, namespaces] = [informers.informer(ReplicaSets), informers.informer(Namespaces)];
  const [statefulSets, controllers] = [informers.informer(StatefulSets), informers.informer(ReplicationControllers)];
  const owners = [replicaSets, statefulSets, controllers];
  const budgets = informers.informer(PodDisruptionBudgets);
  const volumes = createVolumeBook(ports);
  const devices = createDeviceBook(ports);
  const listers: Listers = {
    services: (namespace) => services.lister.list({ namespace }),
    replicaSet: (namespace, name) => replicaSets.lister.get(name, namespace),
    statefulSet: (namespace, name) => statefulSets.lister.get(name, namespace),
    replicationController: (namespace, name) => controllers.lister.get(name, namespace),
    namespace: (name) => namespaces.lister.get(name),
    budgets: (namespace) => budgets.lister.list({ namespace }),
    volumes: volumes.book,
    devices: devices.book,
  };
  return {
    pods,
    nodes,
    services,
    owners,
    budgets,
    listers,
    volumeBook: volumes.book,
    storage: volumes.informers,
    devices: devices.informers,
    deviceClasses: devices.classes,
    /**
     * The informers whose caches must be filled first. Those for devices aren't among them, because API servers before 1.34 don't have
     * these kinds.
     */
    required: [pods, nodes, services, ...owners, namespaces, budgets, ...volumes.informers],
  };
}

function createVolumeBook(ports: Ports) {
  const { informers } = ports;
  const claims = informers.informer(PersistentVolumeClaims);
  const volumes = informers.informer(PersistentVolumes);
  const classes = informers.informer(StorageClasses);
  const csiNodes = informers.informer(CSINodes);
  const csiDrivers = informers.informer(CSIDrivers);
  const capacities = informers.informer(CSIStorageCapacities);
  const attachments = informers.informer(VolumeAttachments);
  const book = new VolumeBook(ports, {
    pods: informers.informer(Pods).lister,
    nodes: informers.informer(Nodes).lister,
    claims: claims.lister,
    volumes: volumes.lister,
    classes: classes.lister,
    csiNodes: csiNodes.lister,
    csiDrivers: csiDrivers.lister,
    capacities: capacities.lister,
    attachments: attachments.lister,
  });
  return { book, informers: [claims, volumes, classes, csiNodes, csiDrivers, capacities, attachments] };
}

function createDeviceBook(ports: Ports) {
  const { informers } = ports;
  const claims = informers.informer(ResourceClaims);
  const classes = informers.informer(DeviceClasses);
  const slices = informers.informer(ResourceSlices);
  const book = new DeviceBook(ports, { claims: claims.lister, classes: classes.lister, slices: slices.lister });
  return { book, classes, informers: [claims, classes, slices] };
}
