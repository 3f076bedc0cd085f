import { writeFileSync } from "node:fs";
import { release } from "node:os";
import type { NonEmpty } from "@flotilla/base";
import { criErrors, tool } from "@flotilla/cri";
import { kernelAtLeast } from "@flotilla/linux/mounts.ts";
import { inUserNamespace } from "@flotilla/process/proc.ts";
import { NamespaceMode, type PodSandboxConfig } from "@flotilla/rpc/cri";

/** The ID mapping of a pod's user namespace (KEP-127): IDs 0 to `length - 1` map to unprivileged node IDs starting at `first`. */
export interface IdRange {
  first: number;
  length: number;
}

/** Whether pods can have user namespaces. Linux 5.19 added ID-mapped overlayfs layers. */
export function supportsUserNamespaces(kernel = release()): boolean {
  return !inUserNamespace() && kernelAtLeast(5, 19, kernel);
}

/** Returns the pod's ID mapping, or undefined without a user namespace. @throws CriError if the kubelet requests a more complex mapping */
export function idRangeOf({ linux }: PodSandboxConfig): IdRange | undefined {
  const options = linux?.securityContext?.namespaceOptions?.usernsOptions;
  if (!options || options.mode !== NamespaceMode.POD) return undefined;
  const [uids, ...others] = options.uids;
  if (!uids || others.length > 0 || uids.containerId !== 0 || JSON.stringify(options.uids) !== JSON.stringify(options.gids))
    throw criErrors.unsupported("a user namespace needs one range of ids, which begins with 0 and is the same for users and groups");
  return { first: uids.hostId, length: uids.length };
}

/** Maps a pod UID or GID to the node's. */
export const toNodeId = (range: IdRange | undefined, id: number): number => (range?.first ?? 0) + id;

/**
 * Returns the prefix that runs a command as the root of a new user namespace. Another process has to write the ID maps, so the shell stops
 * itself until then.
 */
export const inNewUserNamespace = (): NonEmpty<string> => [
  tool("unshare"),
  ...["--user", "--keep-caps", "--"],
  ...["/bin/sh", "-c", 'kill -STOP $$; exec "$@"', "sh"],
  ...[tool("setpriv"), "--reuid=0", "--regid=0", "--clear-groups", "--inh-caps=-all", "--"],
];

/** Writes the UID and GID maps of a new user namespace. `pid` is a process in it. */
export function mapIds(pid: number, { first, length }: IdRange): void {
  for (const file of ["uid_map", "gid_map"]) writeFileSync(`/proc/${pid}/${file}`, `0 ${first} ${length}\n`);
}
