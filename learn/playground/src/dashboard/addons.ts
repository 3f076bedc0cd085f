import {
  type ClusterRole,
  type ClusterRoleBinding,
  ClusterRoleBindings,
  ClusterRoles,
  isAlreadyExists,
  RuntimeClasses,
  StorageClasses,
} from "@flotilla/api";
import { type Clock, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { permissions, runtimeClass, standardStorageClass } from "@flotilla/cluster-spec/addons/index.ts";

const RETRY_MS = 500;
const PROVISIONER = "flotilla:local-volume-provisioner";

/** Creates what flotillad adds to every new cluster, as far as it means something here: classes for volumes and for programs of the cluster. */
export async function createAddOns(clock: Clock, api: ApiClient): Promise<void> {
  const [role, binding] = permissions().filter(({ metadata }) => metadata.name === PROVISIONER);
  const create = [
    () => api.create(StorageClasses, standardStorageClass({ machines: "/machines", image: () => "busybox" })),
    () => api.create(RuntimeClasses, runtimeClass("process")),
    () => api.create(ClusterRoles, role as ClusterRole),
    () => api.create(ClusterRoleBindings, binding as ClusterRoleBinding),
  ];
  for (const one of create) {
    // The API servers have only just been started.
    while (!(await one().then(() => true, isAlreadyExists))) await sleep(clock, RETRY_MS);
  }
}
