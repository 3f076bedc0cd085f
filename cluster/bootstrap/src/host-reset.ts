import { existsSync, realpathSync, rmdirSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { errorMessage, isWithin, unlessErrorCode } from "@flotilla/base";
import { describeKeptForwarding } from "@flotilla/forwarding/host-sysctls.ts";
import { removeTree } from "@flotilla/process";
import { ownMountPoints } from "@flotilla/process/mount-table.ts";
import { removeCgroups, unmountAll } from "@flotilla/supervisor";
import type { HostDeps } from "./dependencies.ts";
import { type HostLayout, hostLayout } from "./layout.ts";
import {
  networkObjects,
  removeMarkedRules,
  removeNetworkObject,
  restoreNodeSysctls,
} from "./network-objects.ts";
import { readNode } from "./node-file.ts";
import type { Terminal } from "./output.ts";
import { OWNERSHIP_FILE, type Ownership, ownedPaths, readOwnership } from "./ownership.ts";
import { leaveEtcd, removePods } from "./reset.ts";
import { stopKubelet, stopRuntime } from "./supervisor.ts";

const HINT = `
The reset process does not remove the node from the cluster. Run 'kubectl delete node' with its name for that.
It does not remove kubeconfig files of users either, such as $HOME/.kube/config.
`;

/** Removes everything that `init` or `join` created on this host. */
export async function resetHost(deps: HostDeps): Promise<void> {
  const { terminal } = deps;
  const ownership = readOwnership();
  if (!ownership) {
    terminal.print(
      `[reset] Nothing was changed: 'flotilla init' and 'flotilla join' have not run on this host (no ${OWNERSHIP_FILE})`,
    );
    return;
  }

  await cleanUp(deps, ownership);
  terminal.print(HINT);
}

async function cleanUp(deps: HostDeps, ownership: Ownership): Promise<void> {
  const layout = hostLayout(ownership.node);
  const { clock, terminal } = deps;
  const { host } = layout;
  await leaveEtcd(deps, () => readNode(layout.nodeFile)?.address);
  terminal.print("[reset] Stopping the kubelet service");
  await stopKubelet(layout, deps);
  await removePods(deps, [host.criSocket]);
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
  { foreignNetwork, sysctls }: Ownership,
): Promise<void> {
  terminal.print(
    "[reset] Removing network interfaces, routes and firewall rules of the pod network",
  );
  const warn = (error: unknown) =>
    terminal.warn(`[reset] Failed to clean up the network: ${errorMessage(error)}`);
  for (const object of await networkObjects()) {
    if (foreignNetwork.includes(object)) {
      terminal.print(`[reset] Keeping ${object}, which existed before`);
    } else {
      await removeNetworkObject(object).catch(warn);
    }
  }
  await removeMarkedRules().catch(warn);

  terminal.print("[reset] Restoring kernel parameters");
  try {
    const dependents = restoreNodeSysctls(sysctls);
    if (dependents.length > 0) terminal.warn(`[reset] ${describeKeptForwarding(dependents)}`);
  } catch (error) {
    warn(error);
  }
}

async function removeFiles(
  { terminal, log }: HostDeps,
  { host }: HostLayout,
  ownership: Ownership,
): Promise<void> {
  const paths = ownedPaths(ownership);
  for (const directory of [host.kubelet, host.cri]) {
    terminal.print(`[reset] Unmounting mounted directories in ${JSON.stringify(directory)}`);
    for (const path of paths.filter((each) => isWithin(each, directory))) {
      await unmountAll(path, log);
    }
  }
  // A recursive delete would descend into mounts, such as a hostPath volume or one of the user's
  // disks.
  const realPaths = paths.map((path) => join(realpathSync(dirname(path)), basename(path)));
  const mounted = ownMountPoints().filter((point) =>
    realPaths.some((path) => isWithin(point, path)),
  );
  if (mounted.length > 0) {
    throw new Error(
      `no files were deleted, because these paths are still mounted: ${mounted.join(", ")}`,
    );
  }
  terminal.print(`[reset] Deleting files and directories: [${paths.join(" ")}]`);
  for (const path of paths) await removeTree(path);
  const kept = ownership.foreign.filter(
    (path) => ownership.paths.includes(path) && existsSync(path),
  );
  if (kept.length > 0) {
    terminal.print(`[reset] Keeping what existed before in: [${kept.join(" ")}]`);
  }
}
