import { readlinkSync, realpathSync } from "node:fs";
import { dirname, join, posix, relative } from "node:path";
import { UsageError } from "@flotilla/control/errors.ts";
import type { VolumeFault } from "@flotilla/rpc/control";
import { ContainerState, RuntimeServiceService as Cri } from "@flotilla/rpc/cri";
import type { Node } from "./node.ts";

const TIMEOUT_MS = 5000;
const GRACE_PERIOD_ANNOTATION = "io.kubernetes.pod.terminationGracePeriod";

/** A volume in a container. */
export interface ContainerVolume {
  containerId: string;
  isRunning: boolean;
  /** The pod's termination grace period, if the kubelet has recorded it. */
  gracePeriodSeconds: number | undefined;
  isReadOnly: boolean;
  /** The volume's files on the node. A symlink in this path may be the pod's. */
  directory: string;
  /**
   * The directory of the faultfs through which the volume is mounted, as the agent sees it. See
   * services/kubelet/src/volumes/faultfs.ts.
   */
  faultfs: string | undefined;
}

/**
 * Finds a volume in the latest instance of a container, which may have exited. Returns undefined if
 * there is none.
 * @throws UsageError if the container has no such volume
 */
export async function findVolume(
  { runtime, paths }: Node,
  fault: VolumeFault,
  name: string,
): Promise<ContainerVolume | undefined> {
  const options = { timeoutMs: TIMEOUT_MS };

  const labelSelector = {
    "io.kubernetes.pod.namespace": fault.namespace,
    "io.kubernetes.pod.name": fault.pod,
  };
  const filter = { id: "", state: undefined, podSandboxId: "", labelSelector };
  const { containers } = await runtime.call(Cri.listContainers, { filter }, options);

  const started = containers.filter(
    ({ metadata, state }) => metadata?.name === name && state !== ContainerState.CONTAINER_CREATED,
  );
  const [latest] = started.sort((a, b) => Number(b.createdAt) - Number(a.createdAt));
  if (!latest) return undefined;

  const { status } = await runtime.call(
    Cri.containerStatus,
    { containerId: latest.id, verbose: false },
    options,
  );
  const mount = status?.mounts.find(
    ({ containerPath }) => posix.resolve("/", containerPath) === fault.volumePath,
  );
  if (!mount?.hostPath) {
    throw new UsageError(
      `container ${name} has no volume with files of its node at ${fault.volumePath}`,
    );
  }

  const isPrepared = /^pods\/[^/]+\/faultfs\/[^/]+\/\d+\/mount$/.test(
    relative(paths.kubelet, join(paths.root, mount.hostPath)),
  );
  const faultfs = isPrepared ? dirname(join(paths.root, mount.hostPath)) : undefined;
  const gracePeriod = latest.annotations[GRACE_PERIOD_ANNOTATION];
  return {
    containerId: latest.id,
    isRunning: latest.state === ContainerState.CONTAINER_RUNNING,
    gracePeriodSeconds: gracePeriod === undefined ? undefined : Number(gracePeriod),
    isReadOnly: mount.readonly,
    directory: faultfs ? readlinkSync(join(faultfs, "source")) : mount.hostPath,
    faultfs,
  };
}

/**
 * Returns the agent's path for a path of the node, without resolving any symlink of the node. It is
 * undefined if the host's files are mounted there.
 */
export function resolveOnNode({ config, paths }: Node, path: string): string | undefined {
  const clean = posix.resolve("/", path);
  const isMounted = config.rootFileSystem?.mounts.some(({ target }) =>
    `${clean}/`.startsWith(`${target}/`),
  );
  return isMounted ? undefined : join(realpathSync(paths.root || "/"), clean);
}

/** Returns a path at which the agent can look at a file of a running node. */
export function viewOnNode({ sandbox }: Node, path: string): string {
  const init = sandbox.init();
  return init ? `/proc/${init.pid}/root${path}` : path;
}
