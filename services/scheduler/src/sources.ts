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
import { DraManager } from "./devices/dra-manager.ts";
import type { Listers } from "./plugin.ts";
import { VolumeBinder } from "./volumes/volume-binder.ts";

interface Deps {
  client: ApiClient;
  clock: Clock;
  random: Random;
  informers: InformerFactory;
  recorder(schedulerName: string): EventRecorder;
}

/** The scheduler's informers and listers. */
export type SchedulerSources = ReturnType<typeof createSources>;

export function createSources(deps: Deps) {
  const { informers } = deps;
  const pods = informers.informer(Pods);
  const nodes = informers.informer(Nodes);
  const services = informers.informer(Services);
  const replicaSets = informers.informer(ReplicaSets);
  const namespaces = informers.informer(Namespaces);
  const statefulSets = informers.informer(StatefulSets);
  const controllers = informers.informer(ReplicationControllers);
  const owners = [replicaSets, statefulSets, controllers];
  const budgets = informers.informer(PodDisruptionBudgets);
  const volumes = createVolumeBinder(deps);
  const devices = createDraManager(deps);

  const listers: Listers = {
    services: (namespace) => services.lister.list({ namespace }),
    replicaSet: (namespace, name) => replicaSets.lister.get(name, namespace),
    statefulSet: (namespace, name) => statefulSets.lister.get(name, namespace),
    replicationController: (namespace, name) => controllers.lister.get(name, namespace),
    namespace: (name) => namespaces.lister.get(name),
    budgets: (namespace) => budgets.lister.list({ namespace }),
    volumes: volumes.binder,
    devices: devices.manager,
  };

  return {
    pods,
    nodes,
    services,
    owners,
    budgets,
    listers,
    volumeBinder: volumes.binder,
    storage: volumes.informers,
    devices: devices.informers,
    deviceClasses: devices.classes,
    /**
     * The informers that must sync before scheduling starts. The informers for devices aren't
     * required, because API servers before 1.34 don't have these kinds.
     */
    required: [pods, nodes, services, ...owners, namespaces, budgets, ...volumes.informers],
  };
}

function createVolumeBinder(deps: Deps) {
  const { informers } = deps;
  const claims = informers.informer(PersistentVolumeClaims);
  const volumes = informers.informer(PersistentVolumes);
  const classes = informers.informer(StorageClasses);
  const csiNodes = informers.informer(CSINodes);
  const csiDrivers = informers.informer(CSIDrivers);
  const capacities = informers.informer(CSIStorageCapacities);
  const attachments = informers.informer(VolumeAttachments);
  const binder = new VolumeBinder(deps, {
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
  return {
    binder,
    informers: [claims, volumes, classes, csiNodes, csiDrivers, capacities, attachments],
  };
}

function createDraManager(deps: Deps) {
  const { informers } = deps;
  const claims = informers.informer(ResourceClaims);
  const classes = informers.informer(DeviceClasses);
  const slices = informers.informer(ResourceSlices);
  const manager = new DraManager(deps, {
    claims: claims.lister,
    classes: classes.lister,
    slices: slices.lister,
  });
  return { manager, classes, informers: [claims, classes, slices] };
}
