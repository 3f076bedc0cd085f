// What a node gets from its host. Its agent makes the mounts; see RootFileSystem in node.proto.

import { existsSync, lstatSync, mkdirSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { FLOTILLA_PATHS, NODE_INSTALL, usesHostDocker } from "@flotilla/cluster-spec";
import { getCommandsDir } from "@flotilla/cluster-spec/manifests/index.ts";
import type { BaseDirectory, NodeMount, RootFileSystem } from "@flotilla/rpc/node";
import { CNI_BIN, listCniLayers } from "./cni-plugins.ts";
import type { NodeContext } from "./components.ts";
import { findBinary } from "./containerd.ts";
import { DOCKER_PATHS } from "./docker-engine.ts";

/**
 * The host's directories on which each node's root file system is based. The host's programs are
 * the nodes' operating system. A node's changes to them go to its own directory. Of /etc, it only
 * has what these programs need, and nothing that identifies the host.
 */
const BASE_DIRECTORIES = [
  "/usr",
  "/bin",
  "/sbin",
  "/lib",
  "/lib64",
  "/opt/busybox",
  "/etc/alternatives",
  "/etc/ca-certificates",
  "/etc/crypto-policies",
  "/etc/pki/ca-trust",
  "/etc/pki/tls/certs",
  "/etc/ssl/certs",
];
/** The host's files that nodes get read-only. */
const BASE_FILES = ["/etc/ld.so.cache", "/etc/protocols", "/etc/services", "/etc/ssl/openssl.cnf"];

const LINKS = {
  "/etc/mtab": "../proc/self/mounts",
  "/etc/os-release": "../usr/lib/os-release",
  "/var/run": "../run",
};

/** The programs that nodes get from the user's PATH, wherever they are installed. */
const PROGRAMS = ["kubectl", "helm", "etcdctl", "etcdutl", "crictl"];
const CONTAINERD_PROGRAMS = ["containerd", "containerd-shim-runc-v2", "ctr", "runc"];

/** The entrypoint of Flotilla's image, which is also the health check of a node's container. */
const ENTRYPOINT = `${FLOTILLA_PATHS.installation}/start.sh`;
const EXAMPLES = `${FLOTILLA_PATHS.installation}/examples`;

/** Paths of a node that only exist for its mounts, and that its agent creates at each boot. */
export const MOUNT_POINTS = [
  "/dev",
  "/proc",
  "/sys",
  FLOTILLA_PATHS.installation,
  ...BASE_FILES,
  ...Object.keys(LINKS),
];

export const getToolsSocket = (toolsDirectory: string): string => `${toolsDirectory}/agent.sock`;

/** Returns a layer on top of the host's programs, with symlinks to the node's own tools. */
export const getToolsLayer = ({ layout, node }: NodeContext): string =>
  join(layout.nodeTools(node.name), "layer");

/**
 * Returns the base directories that are symlinks on this host, such as /bin, with their targets.
 */
export function readBaseLinks(): Record<string, string> {
  const links = BASE_DIRECTORIES.filter(
    (path) => dirname(path) === "/" && lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink(),
  );
  return Object.fromEntries(links.map((path) => [path, readlinkSync(path)]));
}

/** Describes a node's root file system. */
export function describeRoot(context: NodeContext): RootFileSystem {
  const { spec, layout, node } = context;
  const links = readBaseLinks();
  const directories = BASE_DIRECTORIES.filter((path) => !(path in links) && existsSync(path));
  const base: BaseDirectory[] = directories.map((path) => ({
    path,
    layers: [getToolsLayer(context) + path, path].filter(existsSync),
  }));

  const cniLayers = listCniLayers(context.cniBinDir);
  // flotillad writes containerd's plugin to this directory, and CNI installers add theirs.
  if (cniLayers.length > 0) base.push({ path: CNI_BIN, layers: cniLayers, mustBeWritable: true });

  return {
    base,
    mounts: [
      ...BASE_FILES.filter(existsSync).map((path) => mountReadOnly(path)),
      ...getOwnDirectories(context),
      ...getInstallation(context),
      ...(layout.isTemporary ? getUserMountsForClone(context) : getUserMounts(context)),
    ],
    links: { ...links, ...LINKS },
    volatileDirectories: [FLOTILLA_PATHS.run, FLOTILLA_PATHS.installation],
    temporaryDirectories: spec.dockerInNodes ? [DOCKER_PATHS.state] : [],
    writableCgroup: getWritableCgroup(context),
    toolsSocket: getToolsSocket(layout.nodeTools(node.name)),
  };
}

/**
 * Returns the cgroup that a node can change, or "" for all that it sees. With cgroup v2, runc refuses
 * to cross a mount below /sys/fs/cgroup. A node with its own Docker engine is a container, so the
 * root that it sees is its own cgroup.
 */
function getWritableCgroup({ spec, layout }: NodeContext): string {
  const isV2 = existsSync("/sys/fs/cgroup/cgroup.controllers");
  return spec.dockerInNodes && isV2 ? "" : layout.cgroup;
}

/** Creates the directories of the cluster that a node mounts. */
export function createMountSources(context: NodeContext): void {
  for (const { source, target } of getOwnDirectories(context)) {
    mkdirSync(source, { recursive: true, mode: target === FLOTILLA_PATHS.starts ? 0o700 : 0o755 });
  }
}

const mountReadOnly = (source: string, target = source): NodeMount => ({
  source,
  target,
  readOnly: true,
});

function getOwnDirectories({ spec, node, layout, driver }: NodeContext): NodeMount[] {
  const starts = driver.capabilities.sharesFileSystem ? layout.starts : join(layout.run, "starts");
  const mounts = [
    mountReadOnly(layout.images, FLOTILLA_PATHS.images),
    mountReadOnly(layout.imageStore, FLOTILLA_PATHS.imageStore),
    mountReadOnly(layout.shared, FLOTILLA_PATHS.shared),
    mountReadOnly(layout.nodeTools(node.name), FLOTILLA_PATHS.nodeTools),
    mountReadOnly(layout.releases, FLOTILLA_PATHS.releases),
    mountReadOnly(getCommandsDir(layout.images), FLOTILLA_PATHS.commands),
    { source: starts, target: FLOTILLA_PATHS.starts, readOnly: false },
  ];
  if (!spec.cloud) return mounts;

  // The cloud attaches a volume by creating a symlink to its directory. The CSI driver makes a
  // writable mount of those that the node's pods use.
  const volumes = join(layout.cloud, "volumes");
  const autoscaler = mountReadOnly(join(layout.cloud, "autoscaler"), FLOTILLA_PATHS.autoscaler);
  return [
    ...mounts,
    mountReadOnly(join(layout.node(node.name).root, "dev/disk"), "/dev/disk"),
    mountReadOnly(volumes),
    ...(node.role === "control-plane" ? [autoscaler] : []),
  ];
}

function getInstallation({ spec, status, install, driver }: NodeContext): NodeMount[] {
  const names = [...PROGRAMS, ...(spec.runtime === "containerd" ? CONTAINERD_PROGRAMS : [])];
  const programs: NodeMount[] = [];
  for (const name of names) {
    const path = findBinary(name, install.path);
    if (path) programs.push(mountReadOnly(realpathSync(path), join(FLOTILLA_PATHS.programs, name)));
  }
  // The logs of Docker's containers are symlinks into this directory.
  const dockerLogs = usesHostDocker(spec) ? [`${status.dockerRootDir}/containers`] : [];

  return [
    mountReadOnly(install.node, NODE_INSTALL.node),
    mountReadOnly(install.dist, NODE_INSTALL.dist),
    ...(driver.capabilities.managesNodes
      ? []
      : [mountReadOnly(ENTRYPOINT), mountReadOnly(EXAMPLES)]),
    ...programs,
    ...dockerLogs.filter(existsSync).map((path) => mountReadOnly(path)),
  ];
}

/** Returns the `extraMounts` of a cluster file, outer ones first. */
export const getUserMounts = ({ node }: Pick<NodeContext, "node">): NodeMount[] =>
  Object.entries(node.mounts ?? {})
    .sort(([a], [b]) => a.length - b.length)
    .map(([target, source]) => ({
      source,
      target,
      readOnly: node.readOnlyMounts?.includes(target) ?? false,
    }));

/**
 * Returns the user's mounts as a clone gets them. A clone may read the files that the original has
 * mounted, but must not change them, nor reach the host's services. A read-only mount doesn't
 * prevent that for sockets, named pipes and devices.
 */
function getUserMountsForClone(context: NodeContext): NodeMount[] {
  const mounts: NodeMount[] = [];
  for (const mount of getUserMounts(context)) {
    const stats = statSync(mount.source, { throwIfNoEntry: false });
    if (stats?.isFile()) mounts.push({ ...mount, readOnly: true });
    if (stats?.isDirectory()) mounts.push({ ...mount, readOnly: true, throughOverlay: true });
  }
  return mounts;
}
