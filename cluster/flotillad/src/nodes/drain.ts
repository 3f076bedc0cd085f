import { isApiError, isNotFound, Nodes, type Pod, Pods } from "@flotilla/api";
import { type Clock, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";

const MIRROR_ANNOTATION = "kubernetes.io/config.mirror";
const RETRY_MS = 1000;

/**
 * Decides what happens to a pod when its node is drained, as `kubectl drain --ignore-daemonsets --delete-emptydir-data`
 * does. "refuse" means that no controller would recreate the pod, so the drain must not start.
 */
export function drainVerdict(pod: Pod): "leave" | "evict" | "refuse" {
  if (pod.metadata.annotations?.[MIRROR_ANNOTATION] !== undefined) return "leave";
  const owner = pod.metadata.ownerReferences?.find(({ controller }) => controller);
  if (owner?.kind === "DaemonSet") return "leave";
  const finished = pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed";
  return owner || finished ? "evict" : "refuse";
}

const nameOf = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;

/**
 * Evicts all pods from a node and waits until they are gone. Disruption budgets are respected.
 * @throws Error that lists the pods that can't be evicted. The node is schedulable again in this
 *   case
 */
export async function drain(
  client: ApiClient,
  clock: Clock,
  node: string,
  deadlineMs: number,
  purpose: "removed" | "upgraded" = "removed",
): Promise<void> {
  const pods = async () =>
    (await client.list(Pods, { fieldSelector: `spec.nodeName=${node}` })).items;
  const unmanaged = (await pods()).filter((pod) => drainVerdict(pod) === "refuse");
  if (unmanaged.length > 0) {
    throw new Error(
      `${node} was not ${purpose}: no controller would recreate these pods: ${unmanaged.map(nameOf).join(", ")}. Delete them first, or: kubectl drain ${node} --force --ignore-daemonsets`,
    );
  }
  await cordon(client, node, true);
  let why = "";
  for (;;) {
    const remaining = (await pods()).filter((pod) => drainVerdict(pod) !== "leave");
    if (remaining.length === 0) return;
    for (const pod of remaining) why = (await evict(client, pod)) ?? why;
    if (clock.monotonic() > deadlineMs) {
      await cordon(client, node, false);
      throw new Error(
        `${node} was not ${purpose}: ${remaining.map(nameOf).join(", ")} were not evicted in time${why ? ` (${why})` : ""}`,
      );
    }
    await sleep(clock, RETRY_MS);
  }
}

export async function cordon(
  client: ApiClient,
  node: string,
  unschedulable: boolean,
): Promise<void> {
  await client
    .patch(Nodes, node, { type: "merge", body: { spec: { unschedulable: unschedulable || null } } })
    .catch((error) => {
      if (!isNotFound(error)) throw error;
    });
}

/**
 * Calls the Eviction API. Resolves to the error message if a PodDisruptionBudget blocks the
 * eviction.
 */
async function evict(client: ApiClient, pod: Pod): Promise<string | undefined> {
  if (pod.metadata.deletionTimestamp) return undefined;
  const { name, namespace } = pod.metadata;
  const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } };
  try {
    await client.createSubresource(Pods, name!, "eviction", body, { namespace });
  } catch (error) {
    if (isApiError(error, "TooManyRequests")) return (error as Error).message;
    if (!isNotFound(error)) throw error;
  }
  return undefined;
}

/** Deletes the Node object. Does nothing if there is none. */
export async function removeNode(client: ApiClient, node: string): Promise<void> {
  await client.delete(Nodes, node).catch((error) => {
    if (!isNotFound(error)) throw error;
  });
}
