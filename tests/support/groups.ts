import { after, before, describe } from "node:test";
import type { TestCluster } from "./cluster.ts";

/** How many test groups run concurrently in a cluster. More would only compete for CPU. */
export const GROUP_CONCURRENCY = 3;

/** Adds tests for a cluster whose pods can use an image. */
export type Suite = (cluster: TestCluster, image: string) => void;

/**
 * Adds suites that run sequentially in their own namespace. Such groups can run concurrently in one
 * cluster, which saves time because tests mostly wait.
 */
export function inNamespace(
  cluster: TestCluster,
  namespace: string,
  image: string,
  ...suites: Suite[]
): void {
  describe(namespace, { concurrency: 1 }, () => {
    const scoped = cluster.within(namespace);
    before(() => scoped.createNamespace());
    after(() => scoped.fastKubectl("delete", "namespace", namespace, "--wait=false"));
    for (const suite of suites) suite(scoped, image);
  });
}
