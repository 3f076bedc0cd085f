// A node's view of the file system. The node's shell and its control plane get a mount namespace in which these paths are directories of
// the node, so that nothing in them is the host's:
//
//   /var/lib, /var/log, /run   only the node's files
//   /etc, /opt                 the node's files, and a symlink for each entry of the host, which leads to a read-only mount in /run/host
//
// Whole directories are replaced, because a mount on /etc/kubernetes or /var/lib/etcd would need a mount point on the host. overlayfs
// isn't used: it can't be mounted without root if the host has mounts in /etc, and flotillad writes to the node's directories from outside.
// Each process makes its own mounts, and they disappear with it, so there is nothing to clean up or to restore.

import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { shellQuote, unlessErrorCode } from "@flotilla/base";
import { isWithin, KUBERNETES_DIRECTORIES, type NodeLayout } from "@flotilla/cluster-spec";
import { ENTER_NODE } from "@flotilla/cri/images.ts";
import { replaceFile } from "@flotilla/process";

const PRIVATE_DIRECTORIES = ["/run", "/var/lib", "/var/log", "/opt", "/etc"];
const LINKED_DIRECTORIES = ["/etc", "/opt"];
const HOST_MOUNT = "/run/host";

/** Entries that a node never takes from its host, even if it has none of its own. */
const NEVER_LINKED = /^\/(etc\/(kubernetes.*|cni|containerd|crictl\.yaml|default|systemd|hostname|hosts|resolv\.conf)|opt\/cni)$/;

export interface NodeView {
  paths: NodeLayout;
  /** Directories that processes on the node need at the host's paths, such as the cluster's state and Flotilla's installation. */
  required: readonly string[];
}

/** Returns the command prefix that runs a process with the node's view. It must already be in the node's other namespaces. */
export const enterViewCommand = (paths: NodeLayout): string[] => ["/bin/sh", join(paths.cri, ENTER_NODE), "--"];

/** Creates the mount points and symlinks in the node's directory, and the script that mounts it. Idempotent. */
export function writeNodeView(view: NodeView): void {
  const { root, cri } = view.paths;
  const shared = sharedEntries(view);
  const hostMounts = linkedDirectories().map((directory) => HOST_MOUNT + directory);
  // An entry that was linked before Flotilla was installed in it needs a mount point now.
  for (const path of shared) if (lstatSync(root + path, { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(root + path);
  for (const directory of [...PRIVATE_DIRECTORIES, ...shared, ...hostMounts]) mkdirSync(root + directory, { recursive: true });
  for (const directory of linkedDirectories()) linkHostEntries(root, directory);
  writeIfChanged(join(cri, ENTER_NODE), enterScript(root, shared));
}

/** Returns the host's path for each path of the node that differs, for the kubelet's --host-path-mounts. The longest prefix applies. */
export function hostPathMappings(view: NodeView): Record<string, string> {
  const own = [...KUBERNETES_DIRECTORIES, "/opt"].map((directory) => [directory, view.paths.root + directory]);
  // The logs of Docker's containers are symlinks into its directory, which log collectors therefore mount.
  const hosts = [...sharedEntries(view), ...hostEntries("/opt"), "/var/lib/docker"].map((path) => [path, path]);
  return Object.fromEntries([...own, ...hosts]);
}

/** Writes a file of the node, unless it already has this text. */
export function writeIfChanged(file: string, text: string, mode = 0o644): void {
  if (unlessErrorCode(["ENOENT"], () => readFileSync(file, "utf8")) === text) return;
  mkdirSync(dirname(file), { recursive: true });
  replaceFile(file, text, mode);
}

/** Creates a symlink, unless something is there. */
export const linkIfMissing = (target: string, path: string): void => void unlessErrorCode(["EEXIST"], () => symlinkSync(target, path));

/** Returns the entries of the private directories that stay the host's, such as /var/lib/flotilla if the cluster's state is in there. */
function sharedEntries({ required }: NodeView): string[] {
  const entries = required.flatMap((path) => {
    const directory = PRIVATE_DIRECTORIES.find((each) => path !== each && isWithin(path, each));
    return directory && existsSync(path) ? [`${directory}/${path.slice(directory.length + 1).split("/")[0]}`] : [];
  });
  return [...new Set(entries)];
}

const linkedDirectories = (): string[] => LINKED_DIRECTORIES.filter((directory) => existsSync(directory));

const hostEntries = (directory: string): string[] =>
  (unlessErrorCode(["ENOENT", "EACCES"], () => readdirSync(directory)) ?? [])
    .map((name) => join(directory, name))
    .filter((path) => !NEVER_LINKED.test(path) && !/[,=]/.test(path));

/** Links the host's entries that the node doesn't have, and removes the links to entries that the host no longer has. */
function linkHostEntries(root: string, directory: string): void {
  const own = new Set(readdirSync(root + directory).map((name) => join(directory, name)));
  const hosts = hostEntries(directory);
  for (const path of hosts.filter((each) => !own.has(each))) {
    // A relative symlink, such as /etc/os-release, would lead nowhere from the host's mount.
    const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink();
    linkIfMissing(isLink ? readlinkSync(path) : HOST_MOUNT + path, root + path);
  }
  for (const path of [...own].filter((each) => !hosts.includes(each))) {
    if (unlessErrorCode(["EINVAL", "ENOENT"], () => readlinkSync(root + path)) === HOST_MOUNT + path) rmSync(root + path);
  }
}

/**
 * Returns the script `enter-node [ro|rw SOURCE TARGET]... -- COMMAND...`. The sources are host paths, so they are mounted into the node's
 * directory first, before that hides them. Mounts of the host still arrive in the namespace, but none leaves it.
 */
function enterScript(root: string, shared: readonly string[]): string {
  const bind = (source: string, target: string) => `mount -n --rbind ${shellQuote(source)} ${shellQuote(target)}`;
  const hostMounts = linkedDirectories().flatMap((directory) => {
    const target = root + HOST_MOUNT + directory;
    return [bind(directory, target), `mount -n -o remount,bind,ro ${shellQuote(target)}`];
  });
  const privateMounts = PRIVATE_DIRECTORIES.filter((directory) => existsSync(directory)).flatMap((directory) => [
    ...shared.filter((path) => isWithin(path, directory)).map((path) => bind(path, root + path)),
    bind(root + directory, directory),
  ]);
  return `set -e
[ "$1" = unshared ] || exec unshare --mount --propagation slave --mount-proc -- /bin/sh "$0" unshared "$@"
shift
while [ "$1" != -- ]; do
  target=${shellQuote(root)}$3
  if [ "$1" = ro ] || ! [ "$2" -ef "$target" ]; then
    if [ -d "$2" ]; then mkdir -p "$target"; elif ! [ -e "$target" ]; then mkdir -p "\${target%/*}"; : > "$target"; fi
    mount -n --rbind "$2" "$target"
    [ "$1" = rw ] || mount -n -o remount,bind,ro "$target"
  fi
  shift 3
done
shift
${[...hostMounts, ...privateMounts].join("\n")}
exec "$@"
`;
}
