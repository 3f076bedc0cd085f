import { existsSync, realpathSync, rmdirSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { errorMessage, unlessErrorCode } from "@flotilla/base";
import { removeTree } from "@flotilla/process";
import { ownMountPoints } from "@flotilla/process/mount-table.ts";
import { Channel } from "@flotilla/rpc";
import { RuntimeServiceService as Cri } from "@flotilla/rpc/cri";
import { removeCgroups, unmountAll } from "@flotilla/supervisor";
import type { HostDeps } from "./dependencies.ts";
import { removeMember } from "./etcd.ts";
import { type HostLayout, hostLayout } from "./layout.ts";
import {
  networkObjects,
  removeMarkedRules,
  removeNetworkObject,
  stopForwarding,
} from "./network-objects.ts";
import { readNode } from "./node-file.ts";
import { phase, type Terminal } from "./output.ts";
import {
  nodePaths,
  OWNERSHIP_FILE,
  type Ownership,
  ownedPaths,
  readOwnership,
} from "./ownership.ts";
import { isMember } from "./pod/first-start.ts";
import { isRoot, runChecks } from "./preflight.ts";
import { stopKubelet, stopRuntime } from "./supervisor.ts";

export interface ResetOptions {
  force: boolean;
  ignored: readonly string[];
}

const HINT = `
The reset process does not remove the node from the cluster. Run 'kubectl delete node' with its name for that.
It does not remove kubeconfig files of users either, such as $HOME/.kube/config.
`;

/**
 * Removes everything that `init` or `join` created on this host, with the phases of
 * `kubeadm reset`.
 */
export async function reset(deps: HostDeps, { force, ignored }: ResetOptions): Promise<void> {
  const { terminal } = deps;
  await phase("preflight", async () => {
    if (isMember())
      throw new Error(
        "this node is a pod in another Kubernetes cluster; remove it there with the Helm chart",
      );
    if (!force) {
      terminal.warn(
        `[reset] WARNING: Changes made to this host by 'flotilla init' or 'flotilla join' will be reverted.`,
      );
      const answer = await terminal.prompt("[reset] Are you sure you want to proceed? [y/N]: ");
      if (!/^y(es)?$/i.test(answer))
        throw new Error("won't proceed; the user didn't answer (Y|y) in order to continue");
    }

    terminal.print("[preflight] Running pre-flight checks");
    await runChecks([isRoot], ignored, terminal);
  });

  const ownership = await phase("cleanup-node", () => readOwnership() ?? ownershipOfOlderNode());
  if (!ownership) {
    terminal.print(
      `[reset] Nothing was changed: 'flotilla init' and 'flotilla join' have not run on this host (no ${OWNERSHIP_FILE})`,
    );
    return;
  }

  await phase("cleanup-node", () => cleanUp(deps, ownership));
  terminal.print(HINT);
}

/**
 * Earlier versions wrote no ownership record. Their node file shows that this host is a node, but
 * not which files preexisted.
 */
function ownershipOfOlderNode(): Ownership | undefined {
  const node = readNode(hostLayout("").nodeFile);
  if (!node) return undefined;
  const layout = hostLayout(node.name);
  const isControlPlane = existsSync(join(layout.host.manifests, "etcd.yaml"));
  return {
    node: node.name,
    paths: nodePaths(layout, isControlPlane),
    foreign: [],
    foreignNetwork: [],
    wasForwarding: true,
  };
}

async function cleanUp(deps: HostDeps, ownership: Ownership): Promise<void> {
  const layout = hostLayout(ownership.node);
  const { clock, terminal } = deps;
  const { host } = layout;
  await leaveEtcd(deps, layout);
  terminal.print("[reset] Stopping the kubelet service");
  await stopKubelet(layout, deps);
  if (existsSync(host.criSocket)) {
    terminal.print("[reset] Removing Kubernetes-managed containers");
    await removePods(deps, host.criSocket).catch((error) =>
      terminal.warn(`[reset] Failed to remove containers: ${error.message}`),
    );
  }
  await stopRuntime(layout, deps);
  // Kills the processes of any pod that the runtime failed to remove.
  await removeCgroups(clock, layout.cgroup);
  await removeNetwork(terminal, ownership);
  await removeFiles(deps, layout, ownership);
  // Removed last, so that a failed reset can be retried.
  rmSync(OWNERSHIP_FILE, { force: true });
  for (const directory of [host.kubernetes, layout.state]) {
    unlessErrorCode(["ENOENT", "ENOTEMPTY", "ENOTDIR", "EBUSY"], () => rmdirSync(directory));
  }
}

async function removeNetwork(
  terminal: Terminal,
  { foreignNetwork, wasForwarding }: Ownership,
): Promise<void> {
  terminal.print(
    "[reset] Removing network interfaces, routes and firewall rules of the pod network",
  );
  const warn = (error: unknown) =>
    terminal.warn(`[reset] Failed to clean up the network: ${errorMessage(error)}`);
  for (const object of await networkObjects()) {
    if (foreignNetwork.includes(object))
      terminal.print(`[reset] Keeping ${object}, which existed before`);
    else await removeNetworkObject(object).catch(warn);
  }
  await removeMarkedRules().catch(warn);
  if (!wasForwarding) stopForwarding();
}

async function removeFiles(
  { terminal, log }: HostDeps,
  { host }: HostLayout,
  ownership: Ownership,
): Promise<void> {
  const paths = ownedPaths(ownership);
  for (const directory of [host.kubelet, host.cri]) {
    terminal.print(`[reset] Unmounting mounted directories in ${JSON.stringify(directory)}`);
    for (const path of paths.filter((each) => isWithin(directory, each)))
      await unmountAll(path, log);
  }
  // A recursive delete would descend into mounts, such as a hostPath volume or one of the user's
  // disks.
  const realPaths = paths.map((path) => join(realpathSync(dirname(path)), basename(path)));
  const mounted = ownMountPoints().filter((point) =>
    realPaths.some((path) => isWithin(path, point)),
  );
  if (mounted.length > 0)
    throw new Error(
      `no files were deleted, because these paths are still mounted: ${mounted.join(", ")}`,
    );
  terminal.print(`[reset] Deleting files and directories: [${paths.join(" ")}]`);
  for (const path of paths) await removeTree(path);
  const kept = ownership.foreign.filter(
    (path) => ownership.paths.includes(path) && existsSync(path),
  );
  if (kept.length > 0)
    terminal.print(`[reset] Keeping what existed before in: [${kept.join(" ")}]`);
}

const isWithin = (directory: string, path: string): boolean =>
  path === directory || path.startsWith(`${directory}/`);

/** Removes this host's etcd member, so that it no longer counts toward quorum. */
async function leaveEtcd(
  { clock, terminal }: HostDeps,
  { nodeFile, host }: HostLayout,
): Promise<void> {
  if (!existsSync(join(host.manifests, "etcd.yaml"))) return;
  try {
    const node = readNode(nodeFile);
    if (node) await removeMember(clock, node.address);
  } catch (error) {
    const hint = "please manually remove this etcd member using etcdctl";
    terminal.warn(`[reset] Failed to remove etcd member: ${errorMessage(error)}, ${hint}`);
  }
}

/** Stops and removes all pod sandboxes through CRI. */
async function removePods({ clock }: HostDeps, socket: string): Promise<void> {
  const runtime = new Channel(`unix://${socket}`, { clock });
  try {
    const { items } = await runtime.call(Cri.listPodSandbox, { filter: undefined });
    for (const { id: podSandboxId } of items) {
      await runtime.call(Cri.stopPodSandbox, { podSandboxId });
      await runtime.call(Cri.removePodSandbox, { podSandboxId });
    }
  } finally {
    runtime.close();
  }
}
