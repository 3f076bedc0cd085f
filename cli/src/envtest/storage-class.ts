import { readFileSync } from "node:fs";
import {
  ClusterRoleBindings,
  ClusterRoles,
  isAlreadyExists,
  type KubeObject,
  type ResourceType,
  StorageClasses,
} from "@flotilla/api";
import { retry, silentLogger } from "@flotilla/base";
import { createClient, loadKubeconfig } from "@flotilla/client";
import { permissions, standardStorageClass } from "@flotilla/cluster-spec/addons/index.ts";
import { systemClock as clock } from "@flotilla/process/system-clock.ts";
import { systemRandom as random } from "@flotilla/process/system-random.ts";

const UNTIL_READY = { timeoutMs: 60_000, intervalMs: 100 };
const PROVISIONER_ROLE = "flotilla:local-volume-provisioner";

/** Creates the default StorageClass and its provisioner's role, so that pods with claims run. */
export async function createStorageClass(kubeconfig: string): Promise<void> {
  const readFile = (path: string) => readFileSync(path, "utf8");
  const client = createClient(
    { clock, random, log: silentLogger, readFile },
    loadKubeconfig(kubeconfig, readFile),
  );
  const create = (type: ResourceType, object: object) =>
    retry(clock, UNTIL_READY, () =>
      client
        .create(type, object as KubeObject)
        .catch((error) => isAlreadyExists(error) || Promise.reject(error)),
    );

  try {
    for (const object of permissions().filter(
      ({ metadata }) => metadata.name === PROVISIONER_ROLE,
    )) {
      await create(object.kind === "ClusterRole" ? ClusterRoles : ClusterRoleBindings, object);
    }
    await create(StorageClasses, standardStorageClass({ image: () => "busybox" }));
  } finally {
    client.close();
  }
}
