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
import {
  permissions,
  runtimeClass,
  standardStorageClass,
} from "@flotilla/cluster-spec/addons/index.ts";

const RETRY_MS = 500;
const PROVISIONER = "flotilla:local-volume-provisioner";

/**
 * Creates the default addons of flotillad that apply here: the StorageClass, its provisioner's RBAC
 * objects, and the RuntimeClass.
 */
export async function createAddons(clock: Clock, api: ApiClient): Promise<void> {
  const [role, binding] = permissions().filter(({ metadata }) => metadata.name === PROVISIONER);
  const create = [
    () => api.create(StorageClasses, standardStorageClass({ image: () => "busybox" })),
    () => api.create(RuntimeClasses, runtimeClass("process")),
    () => api.create(ClusterRoles, role as ClusterRole),
    () => api.create(ClusterRoleBindings, binding as ClusterRoleBinding),
  ];
  for (const item of create) {
    // Retry, because the API servers are still starting.
    while (!(await item().then(() => true, isAlreadyExists))) await sleep(clock, RETRY_MS);
  }
}
