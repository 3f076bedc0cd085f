import { release } from "node:os";
import { criErrors } from "@flotilla/cri";
import { kernelAtLeast } from "@flotilla/linux/mounts.ts";
import { inUserNamespace } from "@flotilla/process/proc.ts";
import { NamespaceMode, type PodSandboxConfig } from "@flotilla/rpc/cri";
import type { IdRange } from "./spec/input.ts";

/** Returns whether pods can have user namespaces. Linux 5.19 added ID-mapped overlayfs layers. */
export function supportsUserNamespaces(kernel = release()): boolean {
  return !inUserNamespace() && kernelAtLeast(5, 19, kernel);
}

/**
 * Returns the pod's ID mapping, or undefined without a user namespace.
 * @throws CriError if the kubelet requests a more complex mapping
 */
export function getIdRange({ linux }: PodSandboxConfig): IdRange | undefined {
  const options = linux?.securityContext?.namespaceOptions?.usernsOptions;
  if (!options || options.mode !== NamespaceMode.POD) return undefined;
  const [uids, ...others] = options.uids;
  if (
    !uids ||
    others.length > 0 ||
    uids.containerId !== 0 ||
    JSON.stringify(options.uids) !== JSON.stringify(options.gids)
  ) {
    throw criErrors.unsupported(
      "a user namespace needs one range of ids, which begins with 0 and is the same for users and groups",
    );
  }
  return { first: uids.hostId, length: uids.length };
}

/** Maps a pod UID or GID to the node's. */
export const toNodeId = (range: IdRange | undefined, id: number): number =>
  (range?.first ?? 0) + id;
