import { isDeepStrictEqual } from "node:util";
import { type Clock, sleep } from "@flotilla/base";
import { type ClusterSpec, getRole, listControlPlanes } from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import {
  NodeAgentService,
  NodeServiceRequest_Action,
  PowerRequest_Action,
} from "@flotilla/rpc/node";
import type { Cluster } from "../../cluster/index.ts";
import { ComponentFailedError, getUserMounts, type NodeHandle } from "../../nodes/index.ts";
import { readyzOnNode, waitThroughErrors } from "./wait.ts";

const RESTART_KUBELET = { action: NodeServiceRequest_Action.RESTART, name: "kubelet" };
/** How long a restarted kubelet must stay up. One with invalid flags exits within this time. */
const KUBELET_MIN_UPTIME_MS = 1500;

interface RolloutOptions {
  clock: Clock;
  steps: Steps;
  timeoutMs: number;
  /** Called when the static pods have restarted. It rejects to roll them back. */
  verify?: () => Promise<void>;
  /** Keeps the new spec after a failure. */
  isIrreversible?: boolean;
}

/**
 * Applies a new spec to a running cluster. Control plane nodes are restarted one at a time, so that
 * the API stays available, and then the kubelets. If a component doesn't come back, the spec is
 * rolled back.
 * @throws Error that names the component and the reason
 */
export async function rollOut(
  cluster: Cluster,
  spec: ClusterSpec,
  options: RolloutOptions,
): Promise<void> {
  const { clock, steps } = options;
  const before = cluster.spec;
  const running = cluster.all().filter((node) => node.state === "running");
  const settings = new Map(running.map((node) => [node, node.kubeletSettings]));
  const mounts = new Map(running.map((node) => [node, getUserMounts(node.context)]));
  const configureAll = () => Promise.all(running.map((node) => node.configure()));

  cluster.change(spec);
  const touched: string[] = [];
  const rebooted: NodeHandle[] = [];
  try {
    if (running.length > 0) await cluster.setFixedPorts(spec);
    await configureAll();
    // The flags that follow may name files in the new mounts.
    for (const node of running) {
      if (isDeepStrictEqual(mounts.get(node), getUserMounts(node.context))) continue;
      rebooted.push(node);
      await reboot(cluster, node, options);
    }
    for (const { name } of listControlPlanes(cluster)) {
      const node = running.find((other) => other.name === name);
      if (!node) continue;
      touched.push(name);
      await restartPods(cluster, node, options);
    }
    await options.verify?.();

    const changed = running.filter(
      (node) =>
        settings.get(node) !== node.kubeletSettings &&
        getRole(cluster, node.context.node) !== "blank",
    );
    if (changed.length === 0) return;

    for (const { name } of changed) {
      touched.push(name);
      for (const message of cluster.prepare(name).kept) steps.info(message);
    }
    await steps.step(
      "kubelets",
      `Restarting the kubelet of ${changed.map(({ name }) => name).join(", ")}`,
      () => Promise.all(changed.map((node) => restartKubelet(cluster, clock, node))),
    );
  } catch (error) {
    if (options.isIrreversible) throw error;

    cluster.change(before);
    await configureAll();
    for (const name of touched) cluster.prepare(name);
    for (const node of rebooted) await node.power(PowerRequest_Action.REBOOT);
    for (const node of running) {
      if (settings.get(node) !== node.kubeletSettings) {
        await node.call(NodeAgentService.services, RESTART_KUBELET);
      }
    }
    if (running.length > 0) await cluster.setFixedPorts(before);
    throw new Error(`${(error as Error).message}. The change was rolled back`, { cause: error });
  }
}

/** Reboots a node, which is the only way to change its mounts. */
function reboot(
  cluster: Cluster,
  node: NodeHandle,
  { clock, steps, timeoutMs }: RolloutOptions,
): Promise<void> {
  const { address } = node.context.node;
  const role = getRole(cluster, node.context.node);
  return steps.step("reboot", `Rebooting ${node.name}, whose mounts have changed`, async () => {
    await node.power(PowerRequest_Action.REBOOT);
    if (role !== "control-plane") return;
    const isReady = () => readyzOnNode(cluster.layout.forwardSocket, address, cluster.ca);
    await waitThroughErrors(
      clock,
      clock.monotonic() + timeoutMs,
      200,
      isReady,
      cluster.watchFailures(),
    );
  });
}

/**
 * Writes a control plane node's manifests and waits until the changed components have restarted.
 */
async function restartPods(
  cluster: Cluster,
  node: NodeHandle,
  { clock, steps, timeoutMs }: RolloutOptions,
): Promise<void> {
  const pids = new Map((await node.components()).map(({ component, pid }) => [component, pid]));
  const checkAbort = cluster.watchFailures();
  const { written } = cluster.prepare(node.name);
  if (written.length === 0) return;
  const { address } = node.context.node;
  const attempt = async () => {
    const now = (await node.components()).filter(({ component }) => written.includes(component));
    const pending = now.find(
      ({ component, pid, state }) => state !== "running" || pid === pids.get(component),
    );
    if (pending) throw new Error(`${pending.component} on ${node.name} is not running yet`);
    return readyzOnNode(cluster.layout.forwardSocket, address, cluster.ca);
  };
  await steps.step("roll-out", `Restarting ${written.join(", ")} on ${node.name}`, () =>
    waitThroughErrors(clock, clock.monotonic() + timeoutMs, 200, attempt, checkAbort),
  );
}

async function restartKubelet(cluster: Cluster, clock: Clock, node: NodeHandle): Promise<void> {
  const kubelet = async () =>
    (await node.components()).find(({ component }) => component === "kubelet");
  await node.call(NodeAgentService.services, RESTART_KUBELET);
  const started = await kubelet();
  await sleep(clock, KUBELET_MIN_UPTIME_MS);
  const status = await kubelet();
  if (!status || (status.state !== "exited" && status.restarts === started?.restarts)) return;
  const why = cluster.findLastError(status);
  throw new ComponentFailedError(`the kubelet of ${node.name} can't start${why ? `: ${why}` : ""}`);
}
