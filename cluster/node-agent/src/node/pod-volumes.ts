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
  /** That of the pod, if the kubelet has recorded it. */
  gracePeriodSeconds: number | undefined;
  isReadOnly: boolean;
  /** The volume's files on the node. A symlink in this path may be the pod's. */
  directory: string;
  /**
   * The directory of the faultfs through which it is mounted; see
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
  if (!mount?.hostPath)
    throw new UsageError(
      `container ${name} has no volume with files of its node at ${fault.volumePath}`,
    );

  const isPrepared = /^pods\/[^/]+\/faultfs\/[^/]+\/\d+\/mount$/.test(
    relative(paths.kubelet, mount.hostPath),
  );
  const faultfs = isPrepared ? dirname(mount.hostPath) : undefined;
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
 * Resolves the symlinks up to the node's directory, but none below it. Returns undefined for a path
 * outside of that directory.
 */
export function resolveOnNode({ paths }: Node, path: string): string | undefined {
  const root = realpathSync(paths.root || "/");
  const below = [paths.root || "/", root]
    .map((base) => relative(base, path))
    .find((each) => each.split("/")[0] !== "..");
  return below === undefined ? undefined : join(root, below);
}
