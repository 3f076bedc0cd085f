import { isNotFound, Leases } from "@flotilla/api";
import { allOrFirstError, type Clock } from "@flotilla/base";
import type { Cluster } from "../../cluster/index.ts";
import { HOLLOW_COMPONENT, removeNode } from "../../nodes/index.ts";
import { retryUnavailable, type Startup, StartupAbortedError, waitThroughErrors } from "./wait.ts";

const POLL_INTERVAL_MS = 250;
const CONCURRENT_DELETIONS = 16;

interface WaitDeps {
  clock: Clock;
  /** Cancels the wait. */
  signal: AbortSignal;
}

/** Deletes the objects of hollow nodes that were removed, and waits until the others are Ready. */
export async function waitForHollowNodes(
  cluster: Cluster,
  clock: Clock,
  { steps, timeoutMs, signal }: Startup,
): Promise<void> {
  const deps = { clock, signal };
  const deadlineMs = clock.monotonic() + timeoutMs;
  const { leavingHollow: leaving } = cluster.state;
  if (leaving) {
    await steps.step("hollow-leave", `Removing ${leaving.length} hollow node(s)`, () =>
      deleteObjects(cluster, deps, deadlineMs),
    );
  }
  const count = cluster.hollow.list().filter(({ state }) => state === "running").length;
  if (count === 0) return;
  const progress = (ready: number) => `Hollow nodes Ready: ${ready} of ${count}`;
  await steps.step("hollow-nodes", progress(0), (report) =>
    hollowNodesReady(cluster, deps, deadlineMs, (starting) => report(progress(count - starting))),
  );
}

/** Waits until all hollow nodes without a fault are Ready. */
export async function hollowNodesReady(
  cluster: Cluster,
  deps: WaitDeps,
  deadlineMs: number,
  report = (_starting: number) => {},
) {
  const attempt = async () => {
    const starting = await cluster.hollow.starting();
    report(starting);
    if (starting > 0) {
      throw new Error(
        `${starting} hollow node(s) not Ready; see: flotilla logs ${HOLLOW_COMPONENT}`,
      );
    }
    return true;
  };
  await waitThroughErrors(deps.clock, deadlineMs, POLL_INTERVAL_MS, attempt, abortCheck(deps));
}

const abortCheck =
  ({ signal }: WaitDeps) =>
  async () => {
    if (signal.aborted) throw new StartupAbortedError();
  };

/**
 * Deletes the API objects of removed hollow nodes. The nodes aren't drained. As after a cloud has
 * deleted an instance, the pod garbage collector deletes their pods.
 */
async function deleteObjects(cluster: Cluster, deps: WaitDeps, deadlineMs: number): Promise<void> {
  const client = cluster.apiClient();
  const remove = async (name: string) => {
    // A lease only gets its node as its owner with the first renewal.
    await client.delete(Leases, name, { namespace: "kube-node-lease" }).catch((error) => {
      if (!isNotFound(error)) throw error;
    });
    await removeNode(client, name);
  };
  // A real node may have taken one of the names since.
  const names = (cluster.state.leavingHollow ?? []).filter((name) => !cluster.node(name)).values();
  const worker = async () => {
    for (const name of names) {
      await retryUnavailable(deps.clock, deadlineMs, () => remove(name), abortCheck(deps));
    }
  };
  await allOrFirstError(Array.from({ length: CONCURRENT_DELETIONS }, worker));
  cluster.state.leavingHollow = undefined;
  cluster.save();
}
