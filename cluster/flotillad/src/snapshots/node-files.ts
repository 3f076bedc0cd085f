// Which of a node's files belong to a snapshot. All paths are relative to the node's directory.

import { readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import type { Pod } from "@flotilla/api";
import { isWithin, unlessErrorCode } from "@flotilla/base";
import { type ClusterSpec, getRole, NODE_PATHS, STAGING } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import type { FileSelection } from "@flotilla/rpc/node";
import { parseDocument } from "yaml";
import { DOCKER_PATHS, MOUNT_POINTS, type NodeContext, readBaseLinks } from "../nodes/index.ts";
import { EMPTY_DIR_VOLUMES } from "./archive/format.ts";

/** Returns the paths on a node that are neither saved nor replaced. */
const untouched = ({ dockerInNodes }: ClusterSpec): string[] => [
  // The images of pods are saved from the cluster's image store.
  ...(dockerInNodes ? [DOCKER_PATHS.data.slice(1)] : []),
  "run",
  "var/log",
  "lost+found",
  STAGING,
  ...[...MOUNT_POINTS, ...Object.keys(readBaseLinks())].map((path) => path.slice(1)),
];

/** The state of running containers, which the runtime and the kubelet create again. */
const CONTAINER_STATE = [
  "var/lib/cri",
  ...["pods", "cni", "plugins", "plugins_registry", "device-plugins", "pod-resources"].map(
    (name) => `var/lib/kubelet/${name}`,
  ),
];

export function savedFiles({ spec, status, node, layout }: NodeContext): FileSelection {
  const exclude = [...untouched(spec), ...CONTAINER_STATE];
  // The snapshot has etcd's keys instead. Users keep their backups next to this directory.
  if (getRole({ spec, status }, node) === "control-plane") {
    exclude.push(`${etcdDataDirectory(layout.node(node.name).root)}/member`);
  }
  return { exclude, include: [EMPTY_DIR_VOLUMES] };
}

/**
 * Returns the files that a restore replaces, which include the containers' logs. Restart counts
 * revert, so new containers would append to the logs of old ones.
 */
export const replacedFiles = (spec: ClusterSpec): FileSelection => ({
  exclude: untouched(spec),
  include: ["var/log/pods", "var/log/containers"],
});

/**
 * Returns etcd's data directory according to the manifest in a node's files. Users change it when
 * they restore a backup of etcd.
 * @throws UsageError if a restore couldn't replace it
 */
export function etcdDataDirectory(root: string): string {
  const file = join(root, NODE_PATHS.manifests, "etcd.yaml");
  const document = parseDocument(
    unlessErrorCode(["ENOENT"], () => readFileSync(file, "utf8")) ?? "",
  );
  const pod: Pod | null = document.errors.length === 0 ? document.toJS() : null;

  const [container] = pod?.spec?.containers ?? [];
  const args = [...(container?.command ?? []), ...(container?.args ?? [])].flatMap((arg) =>
    String(arg).split("="),
  );
  if (args.includes("--wal-dir")) throw new UsageError("snapshots don't support etcd's --wal-dir");

  const inContainer = resolve(
    "/",
    (args.includes("--data-dir") && args[args.lastIndexOf("--data-dir") + 1]) ||
      NODE_PATHS.etcdData,
  );
  const mounts = (container?.volumeMounts ?? []).filter(({ mountPath }) =>
    isWithin(inContainer, resolve("/", mountPath)),
  );
  const [mount] = mounts.sort((a, b) => b.mountPath.length - a.mountPath.length);
  const hostPath = pod?.spec?.volumes?.find(({ name }) => name === mount?.name)?.hostPath?.path;
  const onNode =
    mount && hostPath
      ? resolve("/", hostPath, relative(mount.mountPath, inContainer))
      : inContainer;

  if (!onNode.startsWith("/var/lib/")) {
    throw new UsageError(
      `snapshots need etcd's data directory to be in /var/lib, but it is ${onNode}`,
    );
  }
  return onNode.slice(1);
}
