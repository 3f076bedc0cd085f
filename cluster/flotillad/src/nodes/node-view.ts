// A node's view of the file system. The node's shell and its control plane get a mount namespace in which these paths are directories of
// the node, so that nothing in them is the host's:
//
//   /var/lib, /var/log, /run   only the node's files
//   /etc, /opt                 the node's files, and a symlink for each entry of the host, which leads to its mount in /run/host
//
// Whole directories are replaced, because a mount on /etc/kubernetes or /var/lib/etcd would need a mount point on the host. overlayfs
// isn't used: it can't be mounted without root if the host has mounts in /etc, and flotillad writes to the node's directories from outside.
// In a shell, all that is mounted from the host into these directories is read-only.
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
/** Where a directory's mounts are assembled, while it still shows their sources. It exists on every host, and mount(8) doesn't need it. */
const STAGE = "/proc/fs";
/** The logs of Docker's containers are symlinks into this directory. */
const DOCKER_LOGS = "/var/lib/docker/containers";

/** Entries that a node never takes from its host, even if it has none of its own. */
const NEVER_LINKED = /^\/(etc\/(kubernetes.*|cni|containerd|crictl\.yaml|default|systemd|hostname|hosts|resolv\.conf)|opt\/cni)$/;

export interface NodeView {
  paths: NodeLayout;
  /** Directories that processes on the node need at the host's paths, such as the cluster's state and Flotilla's installation. */
  required: readonly string[];
  usesDocker: boolean;
}

/**
 * Returns the command prefix that runs a user's command with the node's view, in the node's directory and with `bin` first in its PATH. It
 * must already be in the node's other namespaces. The PATH ends with the directories of nft and iptables, which Debian only gives to root.
 */
export function shellCommand(view: NodeView, bin: string): string[] {
  const { root, cri } = view.paths;
  const fromHost = [...hostMounts(), ...sharedEntries(view)].map(shellQuote);
  // mount(8) only has a recursive read-only option since util-linux 2.39. Hidden mounts are listed too, so errors are expected.
  const script = `set -e
${fromHost.map((path) => `mount -n -o remount,bind,ro ${path}`).join("\n")}
cat /proc/self/mountinfo | while read -r _ _ _ _ point _; do
  case $point in *\\*) point=$(printf %b "$point") ;; esac
  case $point in
    ${shellQuote(root)} | ${shellQuote(root)}/*) ;;
    ${fromHost.map((path) => `${path}/*`).join(" | ")}) mount -n -o remount,bind,ro "$point" 2>/dev/null || : ;;
  esac
done
cd ${shellQuote(root)}
PATH=${shellQuote(bin)}:$PATH:/usr/sbin:/sbin exec "$@"`;
  return ["/bin/sh", join(cri, ENTER_NODE), "--", "/bin/sh", "-c", script, "sh"];
}

/** Creates the mount points and symlinks in the node's directory, and the script that mounts it. Idempotent. */
export function writeNodeView(view: NodeView): void {
  const { root, cri } = view.paths;
  const shared = sharedEntries(view);
  // An entry that was linked before Flotilla was installed in it needs a mount point now.
  for (const path of shared) if (lstatSync(root + path, { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(root + path);
  for (const directory of [...PRIVATE_DIRECTORIES, ...shared, ...hostMounts()]) mkdirSync(root + directory, { recursive: true });
  for (const directory of linkedDirectories()) linkHostEntries(root, directory);
  linkIfMissing("/usr", `${root}${HOST_MOUNT}/usr`); // for relative symlinks that leave the host's /etc
  writeIfChanged(join(cri, ENTER_NODE), enterScript(root, shared));
}

/** Returns the host's path for each path of the node that differs, for the kubelet's --host-path-mounts. The longest prefix applies. */
export function hostPathMappings(view: NodeView): Record<string, string> {
  const own = [...KUBERNETES_DIRECTORIES, "/opt"].map((directory) => [directory, view.paths.root + directory]);
  // Log collectors mount Docker's directory.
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
export function sharedEntries({ required, usesDocker }: NodeView): string[] {
  const entries = required.flatMap((path) => {
    const directory = PRIVATE_DIRECTORIES.find((each) => path !== each && isWithin(path, each));
    return directory && existsSync(path) ? [`${directory}/${path.slice(directory.length + 1).split("/")[0]}`] : [];
  });
  return [...new Set([...entries, ...(usesDocker && existsSync(DOCKER_LOGS) ? [DOCKER_LOGS] : [])])];
}

const linkedDirectories = (): string[] => LINKED_DIRECTORIES.filter((directory) => existsSync(directory));

const hostMounts = (): string[] => linkedDirectories().map((directory) => HOST_MOUNT + directory);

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
  const fromHost = [
    ...linkedDirectories().map((source) => ({ source, target: HOST_MOUNT + source })),
    ...shared.map((source) => ({ source, target: source })),
    // As a mount of its own, the node's directory stays writable when a shell protects the entry that contains it.
    { source: root, target: root },
  ];
  const privateMounts = PRIVATE_DIRECTORIES.filter((directory) => existsSync(directory)).flatMap((directory) => {
    const inner = fromHost.filter(({ target }) => isWithin(target, directory));
    if (inner.length === 0) return [bind(root + directory, directory)];
    return [
      bind(root + directory, STAGE),
      ...inner.map(({ source, target }) => bind(source, STAGE + target.slice(directory.length))),
      `mount -n --move ${STAGE} ${directory}`,
    ];
  });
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
${privateMounts.join("\n")}
exec "$@"
`;
}
