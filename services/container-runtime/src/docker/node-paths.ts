// The Docker daemon runs on the host, and resolves paths there. The kubelet sends paths as its node
// sees them.

import { join, relative } from "node:path";
import { criErrors } from "@flotilla/cri";
import { type ContainerConfig, NamespaceMode } from "@flotilla/cri/messages.ts";
import { resolveIn } from "@flotilla/oci/stack.ts";

export interface NodeOnHost {
  /** The directory that is the node's "/". It is "" if the node is the host. */
  root: string;
  /** The host's paths, by the paths at which the node mounts them. */
  mounts: Readonly<Record<string, string>>;
  /** The keys of `mounts` that are read-only. */
  readOnlyMounts: readonly string[];
}

/**
 * The kernel's file systems. Docker's containers are in the host's namespaces, so they get the
 * host's view of the kernel, read-only.
 */
const KERNEL = { "/dev": "/dev", "/proc": "/proc", "/sys": "/sys" };

const isWithin = (path: string, directory: string) =>
  path === directory || path.startsWith(`${directory}/`);

/** Returns the innermost of the directories that contain a path. */
const findInnermost = (directories: readonly string[], path: string): string | undefined =>
  directories.filter((each) => isWithin(path, each)).sort((a, b) => b.length - a.length)[0];

/** Translates a path of the node. Its symlinks are resolved as they are on the node. */
export function toHostPath(node: NodeOnHost, path: string): { path: string; isReadOnly: boolean } {
  if (!node.root) return { path, isReadOnly: false };

  const mounts: Record<string, string> = { ...KERNEL, ...node.mounts };
  const findMount = (each: string) => findInnermost(Object.keys(mounts), each);
  const resolved = resolveIn([node.root], path, (each) => findMount(each) !== undefined);
  const mount = findMount(resolved);
  return mount === undefined
    ? { path: join(node.root, resolved), isReadOnly: false }
    : {
        path: (mounts[mount] ?? "") + resolved.slice(mount.length),
        isReadOnly: mount in KERNEL || node.readOnlyMounts.includes(mount),
      };
}

/** Converts a path on the host to the node's path. It is the inverse of `toHostPath`. */
export function toNodePath({ root, mounts }: NodeOnHost, path: string): string {
  if (!root) return path;

  const byHostPath = new Map(Object.entries({ ...mounts, "/": root }).map(([a, b]) => [b, a]));
  const source = findInnermost([...byHostPath.keys()], path);
  return source === undefined ? path : join(byHostPath.get(source) ?? "/", relative(source, path));
}

/**
 * Translates the volumes, the devices and the seccomp profile of a container.
 * @throws CriError if it would act on the host in place of the node
 */
export function toHostConfig(node: NodeOnHost, config: ContainerConfig): ContainerConfig {
  if (!node.root) return config;

  const translated = structuredClone(config);
  const security = translated.linux?.securityContext;
  if (security?.privileged && security.namespaceOptions?.pid === NamespaceMode.NODE) {
    throw criErrors.unsupported(
      "in Docker, a privileged container with hostPID would act on your computer instead of the node: give the pod runtimeClassName: process, or create the cluster with --runtime process",
    );
  }

  for (const mount of translated.mounts.filter(({ hostPath }) => hostPath !== "")) {
    const { path, isReadOnly } = toHostPath(node, mount.hostPath);
    mount.hostPath = path;
    mount.readonly ||= isReadOnly;
  }
  for (const device of translated.devices) device.hostPath = toHostPath(node, device.hostPath).path;
  if (security?.seccomp?.localhostRef) {
    security.seccomp.localhostRef = toHostPath(node, security.seccomp.localhostRef).path;
  }
  return translated;
}
