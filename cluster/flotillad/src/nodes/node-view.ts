// A node's view of the file system. The node's shell and its control plane get a mount namespace in
// which these paths are directories of the node, so that nothing in them is the host's:
//
//   /var/lib, /var/log, /run   only the node's files
//   /etc, /opt                 the node's files, and a symlink for each entry of the host, which leads to its mount in /run/host
//
// Whole directories are replaced, because a mount on /etc/kubernetes or /var/lib/etcd would need a
// mount point on the host. overlayfs isn't used: it can't be mounted without root if the host has
// mounts in /etc, and flotillad writes to the node's directories from outside. A shell also has the
// node's /tmp and /var/tmp, and everything that isn't the node's is read-only in it.
// Each process makes its own mounts, and they disappear with it, so there is nothing to clean up or
// to restore.

import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { shellQuote, unlessErrorCode } from "@flotilla/base";
import { isWithin, KUBERNETES_DIRECTORIES, type NodeLayout } from "@flotilla/cluster-spec";
import { ENTER_NODE } from "@flotilla/cri/images.ts";
import { replaceFile } from "@flotilla/process";

const PRIVATE_DIRECTORIES = ["/run", "/var/lib", "/var/log", "/opt", "/etc"];
const LINKED_DIRECTORIES = ["/etc", "/opt"];
const TEMPORARY_DIRECTORIES = ["/tmp", "/var/tmp"];
/**
 * In the node's directory. It isn't mounted at /root, where Flotilla and the user's tools may be.
 */
export const SHELL_HOME = "/root";
/** The directories of a node that only its shells use. */
export const SHELL_DIRECTORIES = [SHELL_HOME, ...TEMPORARY_DIRECTORIES];
/**
 * The files in /proc that configure the host's kernel, and those among them that belong to the
 * node's namespaces.
 */
const KERNEL_SETTINGS = ["/proc/sys", "/proc/sysrq-trigger", "/proc/irq", "/proc/bus"];
const NODE_SYSCTLS = ["/proc/sys/net", "/proc/sys/kernel/hostname"];
const HOST_MOUNT = "/run/host";
/**
 * Where a directory's mounts are assembled, while it still shows their sources. It exists on every
 * host, and mount(8) doesn't need it.
 */
const STAGE = "/proc/fs";
/** The logs of Docker's containers are symlinks into this directory. */
const DOCKER_LOGS = "/var/lib/docker/containers";

/** Entries that a node never takes from its host, even if it has none of its own. */
const NEVER_LINKED =
  /^\/(etc\/(kubernetes.*|cni|containerd|crictl\.yaml|default|systemd|hostname|hosts|resolv\.conf)|opt\/cni)$/;

export interface NodeView {
  paths: NodeLayout;
  /**
   * Directories that processes on the node need at the host's paths, such as the cluster's state
   * and Flotilla's installation.
   */
  required: readonly string[];
  usesDocker: boolean;
}

/**
 * Returns the command prefix that runs a user's command with the node's view, in the node's
 * directory and with `bin` first in its PATH. It must already be in the node's other namespaces.
 * The PATH ends with the directories of nft and iptables, which Debian only gives to root.
 * @param toolDirs directories of the host that stay visible even if they are in /tmp
 */
export function shellCommand(view: NodeView, bin: string, toolDirs: readonly string[]): string[] {
  const { root, cri } = view.paths;
  const visible = findEntries(TEMPORARY_DIRECTORIES, [...view.required, ...toolDirs]);
  const script = `set -e
${mountTemporaryDirectories(root, visible)}
for path in ${[root, ...KERNEL_SETTINGS, ...NODE_SYSCTLS].map(shellQuote).join(" ")}; do
  [ ! -e "$path" ] || mount -n --rbind "$path" "$path"
done
${remountReadOnly(root, [...hostMounts(), ...sharedEntries(view), ...visible])}
cd ${shellQuote(root)}
PATH=${shellQuote(bin)}:$PATH:/usr/sbin:/sbin exec "$@"`;
  return ["/bin/sh", join(cri, ENTER_NODE), "--", "/bin/sh", "-c", script, "sh"];
}

/**
 * Returns the commands that mount the node's /tmp and /var/tmp. On a full disk that fails, and the
 * shell has the host's, read-only.
 */
function mountTemporaryDirectories(root: string, visible: readonly string[]): string {
  const commands = TEMPORARY_DIRECTORIES.map((directory) => {
    const inner = visible.filter((path) => isWithin(path, directory));
    const mountPoints = [directory, ...inner].map((path) => shellQuote(root + path));
    return `if [ -d ${directory} ] && mkdir -p ${mountPoints.join(" ")}; then
  ${bind(root + directory, STAGE)}
  ${inner.map((path) => `[ ! -d ${shellQuote(path)} ] || ${bind(path, STAGE + path.slice(directory.length))}`).join("\n")}
  mount -n --move ${STAGE} ${directory}
fi`;
  });
  return commands.join("\n");
}

/**
 * Returns the commands that make all mounts read-only, except for the node's. mount(8) only has a
 * recursive option for that since util-linux 2.39. Hidden mounts are listed too, so a failure only
 * counts if the path is a writable mount point. The volumes of other nodes' pods are skipped,
 * because there may be thousands.
 * @param fromHost the host's directories inside the node's
 */
function remountReadOnly(root: string, fromHost: readonly string[]): string {
  const match = (paths: readonly string[]) =>
    paths.map((path) => `${shellQuote(path)}/*`).join(" | ");
  return `mounts=$(cat /proc/self/mountinfo)
printf '%s\\n' "$mounts" | while read -r _ _ _ _ point _; do
  case $point in *\\\\*) point=$(printf %b "$(printf %s "$point" | sed 's/\\\\/&0/g')") ;; esac
  case $point/ in
    ${match([root])} | ${shellQuote(dirname(root))}/*/?*) continue ;;
    ${match(fromHost)}) ;;
    /proc/ | ${match([...PRIVATE_DIRECTORIES, ...NODE_SYSCTLS, "/dev/pts"])}) continue ;;
    ${match(TEMPORARY_DIRECTORIES)}) if [ "$point" -ef ${shellQuote(root)}"$point" ]; then continue; fi ;;
  esac
  if ! error=$(mount -n --options-source=mtab -o remount,bind,ro "$point" 2>&1) && [ -w "$point" ] && mountpoint -q "$point"; then
    echo "could not make the host's files read-only: $error" >&2
    exit 1
  fi
done`;
}

const bind = (source: string, target: string): string =>
  `mount -n --rbind ${shellQuote(source)} ${shellQuote(target)}`;

/**
 * Creates the mount points and symlinks in the node's directory, and the script that mounts it.
 * Idempotent.
 */
export function writeNodeView(view: NodeView): void {
  const { root, cri } = view.paths;
  const shared = sharedEntries(view);
  // An entry that was linked before Flotilla was installed in it needs a mount point now.
  for (const path of shared)
    if (lstatSync(root + path, { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(root + path);
  for (const directory of [
    ...PRIVATE_DIRECTORIES,
    ...SHELL_DIRECTORIES,
    ...shared,
    ...hostMounts(),
  ])
    mkdirSync(root + directory, { recursive: true });
  for (const directory of TEMPORARY_DIRECTORIES) chmodSync(root + directory, 0o1777);
  for (const directory of linkedDirectories()) linkHostEntries(root, directory);
  // For relative symlinks that leave the host's /etc.
  linkIfMissing("/usr", `${root}${HOST_MOUNT}/usr`);
  writeIfChanged(join(cri, ENTER_NODE), enterScript(root, shared));
}

/**
 * Returns the host's path for each path of the node that differs, for the kubelet's --host-path-mounts.
 * The longest prefix applies.
 */
export function hostPathMappings(view: NodeView): Record<string, string> {
  const own = [...KUBERNETES_DIRECTORIES, "/opt"].map((directory) => [
    directory,
    view.paths.root + directory,
  ]);
  // Log collectors mount Docker's directory.
  const hosts = [...sharedEntries(view), ...hostEntries("/opt"), "/var/lib/docker"].map((path) => [
    path,
    path,
  ]);
  return Object.fromEntries([...own, ...hosts]);
}

/** Writes a file of the node, unless it already has this text. */
export function writeIfChanged(file: string, text: string, mode = 0o644): void {
  if (unlessErrorCode(["ENOENT"], () => readFileSync(file, "utf8")) === text) return;
  mkdirSync(dirname(file), { recursive: true });
  replaceFile(file, text, mode);
}

/** Creates a symlink, unless something is there. */
export const linkIfMissing = (target: string, path: string): void =>
  void unlessErrorCode(["EEXIST"], () => symlinkSync(target, path));

/**
 * Returns the entries of the private directories that stay the host's, such as /var/lib/flotilla if
 * the cluster's state is in there.
 */
export function sharedEntries({ required, usesDocker }: NodeView): string[] {
  return [
    ...findEntries(PRIVATE_DIRECTORIES, required),
    ...(usesDocker && existsSync(DOCKER_LOGS) ? [DOCKER_LOGS] : []),
  ];
}

/** Returns the entries of these directories that contain one of the paths. */
function findEntries(directories: readonly string[], paths: readonly string[]): string[] {
  const entries = paths.flatMap((path) => {
    const directory = directories.find((each) => path !== each && isWithin(path, each));
    return directory && existsSync(path)
      ? [`${directory}/${path.slice(directory.length + 1).split("/")[0]}`]
      : [];
  });
  return [...new Set(entries)];
}

const linkedDirectories = (): string[] =>
  LINKED_DIRECTORIES.filter((directory) => existsSync(directory));

const hostMounts = (): string[] => linkedDirectories().map((directory) => HOST_MOUNT + directory);

const hostEntries = (directory: string): string[] =>
  (unlessErrorCode(["ENOENT", "EACCES"], () => readdirSync(directory)) ?? [])
    .map((name) => join(directory, name))
    .filter((path) => !NEVER_LINKED.test(path) && !/[,=]/.test(path));

/**
 * Links the host's entries that the node doesn't have, and removes the links to entries that the
 * host no longer has.
 */
function linkHostEntries(root: string, directory: string): void {
  const own = new Set(readdirSync(root + directory).map((name) => join(directory, name)));
  const hosts = hostEntries(directory);
  for (const path of hosts.filter((each) => !own.has(each))) {
    // A relative symlink, such as /etc/os-release, would lead nowhere from the host's mount.
    const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink();
    linkIfMissing(isLink ? readlinkSync(path) : HOST_MOUNT + path, root + path);
  }
  for (const path of [...own].filter((each) => !hosts.includes(each))) {
    if (
      unlessErrorCode(["EINVAL", "ENOENT"], () => readlinkSync(root + path)) ===
      HOST_MOUNT + path
    )
      rmSync(root + path);
  }
}

/**
 * Returns the script `enter-node [ro|rw SOURCE TARGET]... -- COMMAND...`. The sources are host
 * paths, so they are mounted into the node's directory first, before that hides them. Mounts of the
 * host still arrive in the namespace, but none leaves it.
 */
function enterScript(root: string, shared: readonly string[]): string {
  const fromHost = [
    ...linkedDirectories().map((source) => ({ source, target: HOST_MOUNT + source })),
    ...shared.map((source) => ({ source, target: source })),
  ];

  const privateMounts = PRIVATE_DIRECTORIES.filter((directory) => existsSync(directory)).flatMap(
    (directory) => {
      const inner = fromHost.filter(({ target }) => isWithin(target, directory));
      if (inner.length === 0) return [bind(root + directory, directory)];
      return [
        bind(root + directory, STAGE),
        ...inner.map(({ source, target }) => bind(source, STAGE + target.slice(directory.length))),
        `mount -n --move ${STAGE} ${directory}`,
      ];
    },
  );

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
