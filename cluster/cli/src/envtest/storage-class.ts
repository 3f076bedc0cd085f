import { readFileSync } from "node:fs";
import { isAlreadyExists, StorageClasses } from "@flotilla/api";
import { retry, silentLogger } from "@flotilla/base";
import { createClient, loadKubeconfig } from "@flotilla/client";
import { standardStorageClass } from "@flotilla/cluster-spec/addons/index.ts";
import { systemClock as clock } from "@flotilla/process/system-clock.ts";
import { systemRandom as random } from "@flotilla/process/system-random.ts";

const UNTIL_READY = { timeoutMs: 60_000, intervalMs: 100 };

/** Creates the default StorageClass, so that pods with claims run on the hollow nodes. */
export async function createStorageClass(kubeconfig: string): Promise<void> {
  const readFile = (path: string) => readFileSync(path, "utf8");
  const client = createClient(
    { clock, random, log: silentLogger, readFile },
    loadKubeconfig(kubeconfig, readFile),
  );
  const create = () =>
    client
      .create(StorageClasses, standardStorageClass({ image: () => "busybox" }))
      .catch((error) => isAlreadyExists(error) || Promise.reject(error));

  await retry(clock, UNTIL_READY, create).finally(() => client.close());
}
