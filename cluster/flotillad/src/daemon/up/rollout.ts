import { type Clock, sleep } from "@flotilla/base";
import { type ClusterSpec, controlPlanesOf } from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import type { Cluster } from "../../cluster/index.ts";
import { ComponentFailedError, type Machine } from "../../nodes/index.ts";
import { pollUntil, readyzOnNode } from "./wait.ts";

const KUBELET_GRACE_MS = 5000;
/** How long a restarted kubelet must stay up. One with invalid flags exits within this time. */
const KUBELET_MIN_UPTIME_MS = 1500;

/**
 * Applies a new spec to a running cluster. Control plane nodes are restarted one at a time, so that the API stays available, and then the
 * kubelets. If a component doesn't come back, the spec is rolled back.
 * @throws Error that names the component and the reason
 */
export async function rollOut(cluster: Cluster, clock: Clock, spec: ClusterSpec, steps: Steps, timeout_ms: number): Promise<void> {
  const before = cluster.spec;
  const running = cluster.all().filter((machine) => machine.state === "running");
  const commandOf = (machine: Machine) => machine.find("kubelet")!.spec.argv().join(" ");
  const commands = new Map(running.map((machine) => [machine, commandOf(machine)]));
  cluster.change(spec);
  const touched: string[] = [];
  try {
    for (const { name } of controlPlanesOf(spec)) {
      const machine = running.find((other) => other.name === name);
      if (!machine) continue;
      touched.push(name);
      await restartPods(cluster, clock, machine, steps, timeout_ms);
    }
    const changed = running.filter((machine) => commands.get(machine) !== commandOf(machine));
    if (changed.length === 0) return;
    await steps.step("kubelets", `Restarting the kubelet of ${changed.map(({ name }) => name).join(", ")}`, () =>
      Promise.all(changed.map((machine) => restartKubelet(cluster, clock, machine))),
    );
  } catch (error) {
    cluster.change(before);
    for (const name of touched) cluster.prepare(name, false);
    for (const machine of running)
      if (commands.get(machine) !== commandOf(machine)) await machine.find("kubelet")!.restart(KUBELET_GRACE_MS);
    throw new Error(`${(error as Error).message}. The change was rolled back`, { cause: error });
  }
}

/** Writes a control plane node's manifests and waits until the changed components have restarted. */
async function restartPods(cluster: Cluster, clock: Clock, machine: Machine, steps: Steps, timeout_ms: number): Promise<void> {
  const pids = new Map((await machine.components()).map(({ component, pid }) => [component, pid]));
  const checkAbort = cluster.watchFailures();
  const { written } = cluster.prepare(machine.name, false);
  if (written.length === 0) return;
  const { address } = machine.context.machine;
  const attempt = async () => {
    const now = (await machine.components()).filter(({ component }) => written.includes(component));
    const pending = now.find(({ component, pid, state }) => state !== "running" || pid === pids.get(component));
    if (pending) throw new Error(`${pending.component} on ${machine.name} is not running yet`);
    return readyzOnNode(cluster.layout.forwardSocket, address, cluster.ca);
  };
  await steps.step("roll-out", `Restarting ${written.join(", ")} on ${machine.name}`, () =>
    pollUntil(clock, clock.monotonic() + timeout_ms, 200, attempt, checkAbort),
  );
}

async function restartKubelet(cluster: Cluster, clock: Clock, machine: Machine): Promise<void> {
  const kubelet = machine.find("kubelet")!;
  await kubelet.restart(KUBELET_GRACE_MS);
  const restarts = kubelet.restartCount;
  await sleep(clock, KUBELET_MIN_UPTIME_MS);
  if (kubelet.restartCount === restarts) return;
  const status = (await machine.components()).find(({ component }) => component === "kubelet");
  const why = cluster.lastErrorOf(status!);
  throw new ComponentFailedError(`the kubelet of ${machine.name} can't start${why ? `: ${why}` : ""}`);
}
