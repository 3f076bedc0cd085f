import { existsSync, readdirSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { isWithin, joinHostPort } from "@flotilla/base";
import { type KubeadmNode, NODE_PATHS, POD_NETWORK_MANIFEST } from "@flotilla/cluster-spec";
import { createAddonConfig } from "@flotilla/cluster-spec/addons/index.ts";
import { callAgent } from "@flotilla/control/nodes.ts";
import { removeTree } from "@flotilla/process";
import { ownMountPoints } from "@flotilla/process/mount-table.ts";
import { Channel } from "@flotilla/rpc";
import { NodeServiceRequest_Action as Action, NodeAgentService } from "@flotilla/rpc/node";
import { unmountForRemoval } from "@flotilla/supervisor";
import { API_PORT, getApiHost } from "../control-plane.ts";
import type { CommandDeps, Machine } from "../dependencies.ts";
import { writeKubeletFiles } from "../node-start.ts";
import { CONTROL_PLANE_KUBECONFIGS } from "../ownership.ts";
import { portOpen } from "../preflight.ts";
import { leaveEtcd, removePods } from "../reset.ts";

const KUBELET_PORT = 10250;

/**
 * Returns the `Machine` for a node of `flotilla up --blank`. Its runtime and the components' images
 * are already there.
 */
export function createBlankMachine(deps: CommandDeps, node: KubeadmNode): Machine {
  const { name, spec } = node;
  const { address } = spec.nodes.find((each) => each.name === name)!;
  const loadBalancer = joinHostPort(spec.loadBalancer, API_PORT);

  return {
    given: { name, address, ...spec.network, failover: spec.failover },
    loadBalancer,
    networkNote: `You should now deploy a pod network to the cluster. For Flotilla's, run:

  kubectl apply -f ${POD_NETWORK_MANIFEST}`,
    kubeletLogHint: "To troubleshoot, run 'systemctl status kubelet' and 'journalctl -u kubelet'",

    listChecks: () => [portOpen(KUBELET_PORT)],
    // No other software has files on a blank node, so there is no ownership to record.
    async claim() {},
    buildSpec: (identity, settings) => ({
      ...spec,
      nodes: [{ name, address, role: "control-plane" }],
      loadBalancer: getApiHost(identity, settings),
      blank: { controlPlaneEndpoint: settings.controlPlaneEndpoint },
    }),
    getAddonConfig: (built) => ({
      ...createAddonConfig(spec),
      spec: built,
      nodeStorage: node.nodeStorage,
    }),
    formatKubeletConfiguration: () => node.kubeletConfiguration,
    startKubelet(start) {
      const flags = node.kubeletFlags[start.spec ? "control-plane" : "worker"];
      writeKubeletFiles(deps.terminal, flags, start.configuration);
      return controlKubelet(deps, node, Action.RESTART);
    },
    reset: () => reset(deps, node, address),
  };
}

async function controlKubelet(
  { clock }: CommandDeps,
  { agentSocket }: KubeadmNode,
  action: Action,
): Promise<void> {
  const agent = new Channel(`unix://${agentSocket}`, { clock });
  const options = { unreachable: "this node's init system is not responding" };
  try {
    await callAgent(agent, NodeAgentService.services, { action, name: "kubelet" }, options);
  } finally {
    agent.close();
  }
}

const RESET_HINT = `
The reset process does not perform cleanup of CNI plugin configuration,
network filtering rules and kubeconfig files.
`;

async function reset(deps: CommandDeps, node: KubeadmNode, address: string): Promise<void> {
  const { terminal, log } = deps;
  const { kubernetes, manifests, pki, kubelet, etcdData } = NODE_PATHS;

  await leaveEtcd(deps, () => address);
  terminal.print("[reset] Stopping the kubelet service");
  await controlKubelet(deps, node, Action.STOP);
  await removePods(deps, node.criSockets);

  terminal.print(`[reset] Unmounting mounted directories in "${kubelet}"`);
  for (const name of ["pods", "plugins"]) await unmountForRemoval(join(kubelet, name), log);

  const directories = [manifests, kubelet, pki, etcdData].filter((path) => existsSync(path));
  const files = [...CONTROL_PLANE_KUBECONFIGS, "kubelet.conf", "bootstrap-kubelet.conf"].map(
    (name) => join(kubernetes, name),
  );
  terminal.print(`[reset] Deleting contents of directories: [${directories.join(" ")}]`);
  terminal.print(`[reset] Deleting files: [${files.join(" ")}]`);

  const contents = directories.flatMap((directory) =>
    readdirSync(directory).map((name) => join(directory, name)),
  );
  const mounts = ownMountPoints();
  for (const path of [...contents, ...files]) {
    // A link may lead into the user's files, through one of `extraMounts`.
    const parent = dirname(path);
    if (existsSync(parent) && realpathSync(parent) !== parent) {
      terminal.warn(`[reset] Keeping ${path}, which is behind a symbolic link`);
      continue;
    }

    // A recursive delete would descend into a mount, such as one of `extraMounts`.
    if (mounts.some((point) => isWithin(point, path))) {
      terminal.warn(`[reset] Keeping ${path}, which has mounted files`);
    } else {
      await removeTree(path);
    }
  }
  terminal.print(RESET_HINT);
}
