import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type Clock, ignoreErrorCodes, type Logger } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import { type ClusterSpec, DEFAULT_NETWORK, type Network } from "@flotilla/cluster-spec";
import { deleteUnclaimedDevices, detachRange } from "@flotilla/linux/loop-range.ts";
import { ProcessNamespaces, readRangeOfInit } from "@flotilla/node-agent";
import { removeTree } from "@flotilla/process";
import { CLUSTER_DIRECTORY } from "@flotilla/process/cluster-directory.ts";
import {
  ForeignDirectoryError,
  readOwnership,
  removeOwnedDirectory,
} from "@flotilla/process/owned-directory.ts";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import {
  type Docker,
  inspect,
  removeCgroups,
  removeContainers,
  UserScope,
  unmountForRemoval,
} from "@flotilla/supervisor";
import { removeSharedImages } from "../../cluster/index.ts";
import { readState } from "../../config/index.ts";
import type { Uplink } from "../../egress/index.ts";
import { clusterLabels } from "../../nodes/index.ts";
import { acquireSingletonLock, singletonLockName } from "../singleton-lock.ts";
import { findDaemon, findInNamespaces, findSupervised, killAll, nodeNames } from "./processes.ts";

export interface RemovalDeps {
  clock: Clock;
  log: Logger;
  /**
   * Returns a Docker client.
   * @param endpoint the Docker endpoint that the cluster was created with, if known
   */
  docker: (endpoint: string | undefined) => Docker;
  /** The cluster's link to the host. Undefined without root. */
  hostLink: Pick<Uplink, "close"> | undefined;
}

const LOCK_ATTEMPTS = 5;

/**
 * A placeholder network for removing the firewall rules of a cluster. Firewall rules are matched by
 * the name of the cluster's link. Without a spec, both IP families are cleaned up.
 */
const ANY_NETWORK: Network = {
  ...DEFAULT_NETWORK,
  ipv6: { podSubnet: "fd00:10:244::/56", serviceSubnet: "fd00:10:96::/112" },
};

/**
 * Deletes a cluster: its processes, containers, host link and firewall rules, mounts, cgroups and
 * files.
 *
 * Invariants:
 * 1. It needs neither a working flotillad nor the content of any file. Every resource is tagged
 *    with the cluster's path or ID.
 * 2. Nothing happens unless the state directory has the marker, and no file is deleted while
 *    something is mounted inside it.
 * 3. The marker is deleted last, so a failed or interrupted removal can be retried.
 * @throws ForeignDirectoryError if the directory isn't a cluster, or Error if something can't be
 *   removed
 */
export async function removeCluster(layout: Layout, deps: RemovalDeps): Promise<void> {
  const { clock, log } = deps;
  const ownership = readOwnership(layout.state, CLUSTER_DIRECTORY);
  if (ownership === "unused") return;
  if (ownership === "foreign") throw new ForeignDirectoryError(layout.state, CLUSTER_DIRECTORY);

  const spec = readSpecIfIntact(layout, log);
  const supervised = () => [...findDaemon(layout, log), ...findSupervised(layout, log)];
  const inNamespaces = findInNamespaces(layout, supervised());
  detachLoopDevices(layout);
  await killAll(clock, supervised);
  await lockOutDaemons(layout, deps);
  const docker = await removeDockerContainers(layout, spec ?? salvageRuntime(layout, log), deps);
  // From here on, no other command treats the directory as a cluster and starts a flotillad for it.
  await removeTree(layout.clusterFile);
  await killAll(clock, () => [...supervised(), ...inNamespaces()]);
  await deps.hostLink?.close(spec?.network ?? ANY_NETWORK);
  // This frees the loop devices of node disks and volumes, too.
  await unmountForRemoval(layout.state, log);
  deleteUnclaimedDevices();
  if (layout.scope) await new UserScope(layout.scope, clock).stop();
  await removeCgroups(clock, layout.scope ?? layout.cgroup);
  await removeSharedImages(layout, log, docker);
  await removeOwnedDirectory(layout.state, CLUSTER_DIRECTORY);
}

/**
 * Detaches the nodes' loop devices. A loop device that a user has attached on a node would keep the
 * node's disk in use.
 */
function detachLoopDevices(layout: Layout): void {
  const namespaces = new ProcessNamespaces(join(layout.namespaces, "processes"));
  for (const name of nodeNames(layout)) {
    const init = inspect(() => namespaces.first(name));
    const range = init && readRangeOfInit(init.pid);
    if (range !== undefined) detachRange(range);
  }
}

/** Takes the cluster's singleton lock, so that no flotillad runs until this process exits. */
async function lockOutDaemons(layout: Layout, { clock, log }: RemovalDeps): Promise<void> {
  // If the path is too long for the lock, it is too long for any flotillad.
  const lock = () =>
    acquireSingletonLock(singletonLockName(layout.state), layout.controlSocket, clock).catch(
      ignoreErrorCodes("EINVAL", "ENAMETOOLONG"),
    );
  for (let attempts = 0; attempts < LOCK_ATTEMPTS; attempts++) {
    // Another command may have started a flotillad meanwhile.
    await killAll(clock, () => findDaemon(layout, log));
    if (!(await acceptsConnections(layout.controlSocket)) && (await lock()) !== false) return;
  }
  throw new Error(
    "the cluster's flotillad runs in another container or as another user; delete the cluster from there",
  );
}

function readSpecIfIntact(layout: Layout, log: Logger): ClusterSpec | undefined {
  try {
    return readState(layout.clusterFile)?.spec;
  } catch (error) {
    log.debug("deleting the cluster without its spec", { error });
    return undefined;
  }
}

/** The fields of a spec that say where a cluster's containers are. */
type RuntimeSpec = Pick<ClusterSpec, "runtime" | "dockerEndpoint">;

/**
 * Finds the Docker engine in a state file that is otherwise unusable, as one of another format is.
 */
function salvageRuntime(layout: Layout, log: Logger): RuntimeSpec | undefined {
  try {
    const { runtime, dockerEndpoint } = JSON.parse(readFileSync(layout.clusterFile, "utf8")).spec;
    const usesDocker = runtime === "docker" && typeof dockerEndpoint === "string";
    return usesDocker ? { runtime, dockerEndpoint } : undefined;
  } catch (error) {
    log.debug("the cluster's runtime is unknown", { error });
    return undefined;
  }
}

/**
 * Removes the cluster's Docker containers. Resolves to the Docker engine that ran the cluster's
 * pods, if that is known.
 */
async function removeDockerContainers(
  layout: Layout,
  spec: RuntimeSpec | undefined,
  deps: RemovalDeps,
): Promise<Docker | undefined> {
  if (spec && spec.runtime !== "docker") return undefined;
  const docker = deps.docker(spec?.dockerEndpoint);
  const labels = clusterLabels(basename(layout.state), layout);
  if (await docker.ping()) {
    await removeContainers({ ...deps, docker }, labels);
    return spec && docker;
  }
  if (spec) {
    deps.log.warn("Docker is not running, so the containers with these labels remain", { labels });
  }
  return undefined;
}
