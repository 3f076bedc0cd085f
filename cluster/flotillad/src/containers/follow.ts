import { readdirSync } from "node:fs";
import { join } from "node:path";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import {
  awaitsInit,
  getRole,
  listControlPlanes,
  listCreatedAs,
  withNode,
} from "@flotilla/cluster-spec";
import type { Presence } from "@flotilla/control/nodes.ts";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import type { Cluster } from "../cluster/index.ts";
import type { Daemon } from "../daemon/index.ts";
import { type NodeHandle, removeNode } from "../nodes/index.ts";
import { ContainerFile } from "./container-file.ts";
import { Readiness } from "./readiness.ts";

const POLL_INTERVAL_MS = 250;
/**
 * How long a container must be gone before its node is removed. `docker compose up` replaces a
 * changed container within this time, and `down` has stopped the control plane by then.
 */
const REMOVAL_DELAY_MS = 10_000;
/**
 * Matches the name of a worker's agent socket. Control plane nodes can't be added later, so a
 * container with such a name only runs if the cluster was created with it.
 */
const WORKER_SOCKET = /^(?!cp\d+\.)([a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?)\.sock$/;

/** What is known about a node's container. */
interface Followed {
  presence: Presence;
  /**
   * The container's description of itself. Undefined until this flotillad has reached the
   * container.
   */
  file?: ContainerFile;
  /** Whether `file` is from the container's current run. */
  isCurrent: boolean;
  /** When the container was first seen to be removed, on the monotonic clock. */
  removedMs?: number;
}

/**
 * Keeps the cluster's nodes in step with the Compose project's containers, until the result is
 * closed.
 */
export function followContainers(
  daemon: Daemon,
  deps: { clock: Clock; log: Logger },
): { close(): void } {
  const closed = new AbortController();
  const follower = new Follower(daemon, deps);
  const readiness = new Readiness(deps.clock);
  const loop = async (step: (cluster: Cluster) => Promise<void>) => {
    while (!closed.signal.aborted) {
      const cluster = daemon.running();
      if (cluster) {
        await step(cluster).catch((error) =>
          deps.log.warn("could not follow the nodes' containers", { error }),
        );
      }
      await sleep(deps.clock, POLL_INTERVAL_MS, closed.signal);
    }
  };
  // These are separate, because the last two wait for the API.
  void loop((cluster) => follower.addNew(cluster).then(() => follower.followAll(cluster)));
  void loop((cluster) => follower.removeGone(cluster));
  void loop((cluster) => readiness.update(cluster));
  return { close: () => closed.abort() };
}

class Follower {
  private readonly daemon: Daemon;
  private readonly deps: { clock: Clock; log: Logger };
  private readonly followed = new Map<string, Followed>();

  constructor(daemon: Daemon, deps: { clock: Clock; log: Logger }) {
    this.daemon = daemon;
    this.deps = deps;
  }

  /**
   * Adds a worker for each agent that the cluster doesn't know. It doesn't wait for `flotilla up`,
   * which may be waiting for workers.
   */
  async addNew(cluster: Cluster): Promise<void> {
    const { layout } = cluster;
    const names = readdirSync(layout.agents)
      .map((file) => WORKER_SOCKET.exec(file)?.[1])
      .filter((name) => name !== undefined);
    for (const name of names.sort(new Intl.Collator("en", { numeric: true }).compare)) {
      if (cluster.node(name) || !(await acceptsConnections(layout.agentSocket(name)))) continue;
      this.deps.log.info("adding the node of a new container", { node: name });
      cluster.change({ ...cluster.spec, nodes: withNode(cluster.spec.nodes, "worker", { name }) });
      cluster.prepare(name); // it starts when its agent is connected
    }
  }

  async followAll(cluster: Cluster): Promise<void> {
    await Promise.all(cluster.all().map((node) => this.follow(cluster, node)));
  }

  /**
   * Removes the workers whose containers were removed, as a cloud does with the nodes of deleted
   * instances.
   */
  async removeGone(cluster: Cluster): Promise<void> {
    const { clock, log } = this.deps;
    const { spec } = cluster;
    const controlPlanes = awaitsInit(cluster)
      ? listCreatedAs(spec, "control-plane")
      : listControlPlanes(cluster);
    const hasControlPlane = controlPlanes.some(
      ({ name }) => cluster.node(name)?.state === "running",
    );

    for (const [name, followed] of this.followed) {
      const node = cluster.node(name);
      const isGone =
        node?.container === "absent" &&
        node.context.node.role === "worker" &&
        getRole(cluster, node.context.node) !== "control-plane" &&
        followed.file?.isDeleted;
      followed.removedMs =
        isGone && hasControlPlane ? (followed.removedMs ?? clock.monotonic()) : undefined;
      if (
        followed.removedMs === undefined ||
        clock.monotonic() - followed.removedMs < REMOVAL_DELAY_MS
      ) {
        continue;
      }

      log.info("removing the node of a removed container", { node: name });
      if (!awaitsInit(cluster)) await removeNode(cluster.apiClient(), name);
      // It is back after all, and its kubelet registers the Node again.
      if (!(await this.daemon.removeIfAbsent(name))) continue;
      followed.file?.close();
      this.followed.delete(name);
    }
  }

  private async follow(cluster: Cluster, node: NodeHandle): Promise<void> {
    const followed = this.followed.get(node.name) ?? { presence: "absent", isCurrent: false };
    this.followed.set(node.name, followed);
    const before = followed.presence;
    followed.presence = node.container;
    if (followed.presence === "absent") followed.isCurrent = false;
    if (followed.presence !== before) {
      const { name, container } = node;
      this.deps.log.info("a node's container has changed its state", { node: name, container });
      if (container === "absent") cluster.setDown(name, true);
    }
    if (followed.presence !== "responsive" || followed.isCurrent) return;
    const file = await ContainerFile.open(node, join(cluster.layout.agents, `${node.name}.file`));
    followed.file?.close();
    followed.file = file;
    followed.isCurrent = true;
  }
}
