// Records what belongs to Flotilla on a host. `init` and `join` write the record before they change
// anything, and `reset` removes only what it covers. The paths are kubeadm's, so they may just as
// well belong to kubeadm, k3s or an etcd of the user's.
import { lstatSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { errorMessage, unlessErrorCode } from "@flotilla/base";
import { auditPolicyFile } from "@flotilla/cluster-spec/manifests/index.ts";
import type { SysctlRecord } from "@flotilla/forwarding/host-sysctls.ts";
import { replaceFile } from "@flotilla/process";
import { CLUSTER, type HostLayout, STATE } from "./layout.ts";

export interface Ownership {
  node: string;
  /**
   * The files and directories that the node uses. Everything in them is ours, except for what is in
   * `foreign`.
   */
  paths: string[];
  /** Preexisting files at or in these paths. */
  foreign: string[];
  /** The network objects with our names that existed before, as `networkObjects` lists them. */
  foreignNetwork: string[];
  /** The sysctls that the node changes, with their earlier values. */
  sysctls: SysctlRecord;
}

export const OWNERSHIP_FILE = join(STATE, "ownership.json");

export const CONTROL_PLANE_KUBECONFIGS = [
  "admin.conf",
  "super-admin.conf",
  "controller-manager.conf",
  "scheduler.conf",
];

/**
 * Returns the paths that a node uses. /var/lib/flotilla itself isn't one of them, because it may be
 * a FLOTILLA_HOME too.
 */
export function nodePaths(layout: HostLayout, isControlPlane: boolean): string[] {
  const { host } = layout;
  const kubeconfigs = [
    "kubelet.conf",
    "bootstrap-kubelet.conf",
    ...(isControlPlane ? CONTROL_PLANE_KUBECONFIGS : []),
  ];

  return [
    host.manifests,
    host.pki,
    // Users may bring a CA in this directory, and our certificates are written next to it.
    ...(isControlPlane ? [join(host.pki, "etcd")] : []),
    ...kubeconfigs.map((name) => join(host.kubernetes, name)),
    join(host.cniConf, "10-flotilla.conflist"),
    host.kubelet,
    // `kubeadm reset` and packages may leave these directories empty.
    join(host.kubelet, "pki"),
    join(host.kubelet, "pods"),
    ...(isControlPlane ? [host.etcdData, CLUSTER, auditPolicyFile(host)] : []),
    host.podLogs,
    host.logs,
    host.cri,
    layout.images,
    layout.imageStore,
    layout.installDir,
    ...["tools", "volumes"].map((name) => join(layout.state, name)),
    layout.nodeFile,
    layout.run,
  ];
}

const listEntryPaths = (directory: string): string[] =>
  (unlessErrorCode(["ENOENT", "ENOTDIR"], () => readdirSync(directory)) ?? []).map((name) =>
    join(directory, name),
  );

const exists = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

/** Lists the paths that exist, and their directory entries. */
export const existingAt = (paths: readonly string[]): string[] =>
  paths.filter(exists).flatMap((path) => [path, ...listEntryPaths(path)]);

/**
 * Returns what may be deleted recursively. A directory that existed before stays, and so does
 * everything that it contained.
 */
export function ownedPaths({ paths, foreign }: Pick<Ownership, "paths" | "foreign">): string[] {
  const kept = new Set(foreign);
  const owned = paths
    .filter(exists)
    .flatMap((path) => [path, ...listEntryPaths(path)].filter((each) => !kept.has(each)));
  const all = new Set(owned);
  return [...all].filter((path) => !all.has(dirname(path)));
}

/**
 * Returns undefined if `init` and `join` never ran.
 * @throws Error if the record is corrupt
 */
export function readOwnership(file = OWNERSHIP_FILE): Ownership | undefined {
  const text = unlessErrorCode(["ENOENT"], () => readFileSync(file, "utf8"));
  if (text === undefined) return undefined;
  try {
    const record = JSON.parse(text) as Ownership;
    const lists = [record.paths, record.foreign, record.foreignNetwork, record.sysctls?.changes];
    if (!lists.every(Array.isArray)) throw new Error("a field is missing");
    return record;
  } catch (error) {
    throw new Error(
      `${file} is damaged, so it is unknown which files belong to Flotilla: ${errorMessage(error)}`,
      { cause: error },
    );
  }
}

/** Writes the record. If an earlier attempt wrote one, the files that it created stay ours. */
export function recordOwnership(claim: Omit<Ownership, "foreign">, file = OWNERSHIP_FILE): void {
  const earlier = readOwnership(file) ?? { ...claim, paths: [] as string[], foreign: [] };
  const added = claim.paths.filter((path) => !earlier.paths.includes(path));
  const record: Ownership = {
    ...earlier,
    node: claim.node,
    paths: [...earlier.paths, ...added],
    foreign: [...earlier.foreign, ...existingAt(added)],
  };
  mkdirSync(dirname(file), { recursive: true });
  replaceFile(file, `${JSON.stringify(record, null, 2)}\n`);
}
