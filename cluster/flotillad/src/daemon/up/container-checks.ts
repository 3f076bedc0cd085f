/** Ends the start of a Compose cluster early if it can't succeed. */
import { type Clock, waitFor } from "@flotilla/base";
import {
  type ClusterSpec,
  type Layout,
  listControlPlanes,
  listCreatedAs,
} from "@flotilla/cluster-spec";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import type { Cluster } from "../../cluster/index.ts";
import { formatFinding, nodeNetwork, probeNodes } from "../../doctor/index.ts";

const CONTAINER_TIMEOUT_MS = 35_000;
const POLL_INTERVAL_MS = 100;

/**
 * Waits until each control plane node of a new cluster has a container, because their number can't
 * be changed later.
 * @throws Error that names those without one
 */
export async function waitForControlPlaneContainers(
  layout: Layout,
  spec: ClusterSpec,
  clock: Clock,
): Promise<void> {
  const names = listCreatedAs(spec, "control-plane").map(({ name }) => name);

  let missing = names;
  const polling = { timeoutMs: CONTAINER_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS };
  await waitFor(clock, polling, async () => {
    const isPresent = await Promise.all(
      names.map((name) => acceptsConnections(layout.agentSocket(name))),
    );
    missing = names.filter((_, index) => !isPresent[index]);
    return missing.length === 0;
  });
  if (missing.length > 0) {
    throw new Error(
      `FLOTILLA_CONTROL_PLANES is ${names.length}, but no container runs for ${missing.join(", ")}. Each control plane node needs a running service of its name in docker-compose.yml`,
    );
  }
}

/**
 * Checks that the nodes' containers allow the cluster to start.
 * @throws Error if too few containers run for a quorum, or with the finding of `flotilla doctor` if
 *   no running node can be reached
 */
export async function checkContainers(cluster: Cluster): Promise<void> {
  const controlPlanes = listControlPlanes(cluster).map(({ name }) => name);
  const missing = controlPlanes.filter((name) => cluster.node(name)?.container === "absent");
  if (missing.length > 0 && missing.length * 2 >= controlPlanes.length) {
    throw new Error(
      `etcd has no quorum, because no container runs for ${missing.join(", ")}. Start those services too`,
    );
  }

  const running = cluster.all().filter(({ state }) => state === "running");
  const verdict = nodeNetwork({
    nodeProbes: await probeNodes(running.map(({ context }) => context.node)),
  });

  if (verdict.status === "error") {
    throw new Error(
      `this host can't run the cluster:\n ✗ ${formatFinding({ name: "node-network", ...verdict })}`,
    );
  }
}
