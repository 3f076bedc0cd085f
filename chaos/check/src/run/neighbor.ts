// The noisy neighbor of the scenario cpu-starvation: a pod that has requested the rest of a node's
// CPU. Once it uses that, each other pod only gets the share that it has requested itself.
import { isPodTerminal, Nodes, Pods, podRequests, quantityMilliValue } from "@flotilla/api";
import { type Clock, waitFor } from "@flotilla/base";
import { isReady } from "@flotilla/chaos-runner";
import type { ApiClient } from "@flotilla/client";
import { PAUSE_IMAGE } from "@flotilla/cri/pause.ts";
import { hostCpus } from "@flotilla/process";
import { NEIGHBOR } from "../plan/experiment.ts";

const START_WAIT = { timeoutMs: 60_000, intervalMs: 200 };

/**
 * Starts the neighbor on a node, and resolves to what deletes it.
 * @throws Error if it doesn't start
 */
export async function startNeighbor(
  node: string,
  { api, clock, signal }: { api: ApiClient; clock: Clock; signal: AbortSignal },
): Promise<AsyncDisposable> {
  const { name, namespace } = NEIGHBOR;
  const { status } = await api.get(Nodes, node);
  const { items } = await api.list(Pods, { fieldSelector: `spec.nodeName=${node}` });
  const requested = items
    .filter((pod) => !isPodTerminal(pod))
    .reduce((sum, { spec }) => sum + quantityMilliValue(podRequests(spec)["cpu"] ?? "0"), 0);
  // A node may report more than the host has.
  const free = quantityMilliValue(status?.allocatable?.["cpu"] ?? "0") - requested;
  const cpu = `${Math.max(0, Math.min(free, 1000 * hostCpus.cores))}m`;

  await api.create(Pods, {
    metadata: { name, namespace },
    spec: {
      nodeName: node,
      containers: [{ name, image: PAUSE_IMAGE, resources: { requests: { cpu } } }],
    },
  });
  const remove = async () =>
    void (await api.delete(Pods, name, { namespace, gracePeriodSeconds: 0 }));

  const isRunning = async () => isReady(await api.get(Pods, name, { namespace }));
  if (await waitFor(clock, { ...START_WAIT, signal }, isRunning)) {
    return { [Symbol.asyncDispose]: remove };
  }
  await remove();
  throw new Error(`the pod that should take the CPU of ${node} didn't start`);
}
