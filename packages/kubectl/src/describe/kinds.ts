import { cronJob, job } from "./batch.ts";
import {
  configMap,
  limitRange,
  namespace,
  resourceQuota,
  secret,
  serviceAccount,
} from "./config.ts";
import type { Describer } from "./describer.ts";
import {
  endpointSlice,
  endpoints,
  ingress,
  ingressClass,
  networkPolicy,
  service,
} from "./network.ts";
import { node } from "./node.ts";
import { pod } from "./pod.ts";
import { autoscaler, disruptionBudget, priorityClass } from "./policy.ts";
import { clusterRole, clusterRoleBinding, role, roleBinding } from "./rbac.ts";
import { persistentVolume, persistentVolumeClaim, storageClass } from "./storage.ts";
import { daemonSet, deployment, replicaSet, statefulSet } from "./workloads.ts";

/** The kinds that have a dedicated describer. */
export const DESCRIBERS: readonly Describer[] = [
  ...[pod, deployment, replicaSet, statefulSet, daemonSet, job, cronJob],
  ...[service, endpoints, endpointSlice, ingress, ingressClass, networkPolicy],
  ...[configMap, secret, serviceAccount, namespace, resourceQuota, limitRange, node],
  ...[persistentVolume, persistentVolumeClaim, storageClass],
  ...[role, clusterRole, roleBinding, clusterRoleBinding],
  ...[autoscaler, disruptionBudget, priorityClass],
];
