import { isNotFound, Nodes, type Pod, Pods } from "@flotilla/api";
import { type Clock, waitFor } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { drainVerdict, evict } from "@flotilla/client/eviction.ts";
import type { Permit } from "../gate/index.ts";

const RETRY_MS = 1000;

const formatPodName = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;

const listPods = async (client: ApiClient, node: string): Promise<Pod[]> =>
  (await client.list(Pods, { fieldSelector: `spec.nodeName=${node}` })).items;

/**
 * Checks that a node can be drained.
 * @throws Error if the node has pods that no controller would recreate
 */
export async function requireDrainable(
  client: ApiClient,
  node: string,
  purpose: "removed" | "upgraded",
): Promise<void> {
  const unmanaged = (await listPods(client, node)).filter((pod) => drainVerdict(pod) === "refuse");
  if (unmanaged.length > 0) {
    throw new Error(
      `${node} was not ${purpose}: no controller would recreate these pods: ${unmanaged.map(formatPodName).join(", ")}. Delete them first, or: kubectl drain ${node} --force --ignore-daemonsets`,
    );
  }
}

interface DrainOptions {
  node: string;
  /** When to give up, on the monotonic clock. */
  deadlineMs: number;
  /** Completes the sentence "NODE was not …" in errors. */
  purpose: "removed" | "upgraded";
  /** The permit to erase the emptyDir volumes of the evicted pods. */
  permit: Permit;
}

/**
 * Evicts all pods from a node and waits until they are gone. Disruption budgets are respected.
 * @throws Error that lists the pods that can't be evicted. The node is schedulable again in this
 *   case
 */
export async function drain(
  client: ApiClient,
  clock: Clock,
  { node, deadlineMs, purpose, permit }: DrainOptions,
): Promise<void> {
  permit.require({ kind: "empty-dirs", node });
  await requireDrainable(client, node, purpose);
  await cordon(client, node, { unschedulable: true });

  let why = "";
  let names: string[] = [];
  const polling = { timeoutMs: deadlineMs - clock.monotonic(), intervalMs: RETRY_MS };
  const isDrained = await waitFor(clock, polling, async () => {
    const remaining = (await listPods(client, node)).filter((pod) => drainVerdict(pod) !== "leave");
    for (const pod of remaining) why = (await evict(client, pod)) ?? why;
    names = remaining.map(formatPodName);
    return remaining.length === 0;
  });
  if (isDrained) return;

  await cordon(client, node, { unschedulable: false });
  throw new Error(
    `${node} was not ${purpose}: ${names.join(", ")} were not evicted in time${why ? ` (${why})` : ""}`,
  );
}

export async function cordon(
  client: ApiClient,
  node: string,
  { unschedulable }: { unschedulable: boolean },
): Promise<void> {
  await client
    .patch(Nodes, node, { type: "merge", body: { spec: { unschedulable: unschedulable || null } } })
    .catch((error) => {
      if (!isNotFound(error)) throw error;
    });
}

/** Deletes the Node object. Does nothing if there is none. */
export async function removeNode(client: ApiClient, node: string): Promise<void> {
  await client.delete(Nodes, node).catch((error) => {
    if (!isNotFound(error)) throw error;
  });
}
