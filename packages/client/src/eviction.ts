import {
  isApiError,
  isMirrorPod,
  isNamespaceTerminating,
  isNotFound,
  type Pod,
  Pods,
} from "@flotilla/api";
import type { ApiClient } from "./client.ts";

/**
 * Decides what happens to a pod when its node is drained, as `kubectl drain --ignore-daemonsets
 * --delete-emptydir-data` does. "refuse" means that no controller would recreate the pod, so the
 * drain must not start.
 */
export function drainVerdict(pod: Pod): "leave" | "evict" | "refuse" {
  if (isMirrorPod(pod)) return "leave";
  const owner = pod.metadata.ownerReferences?.find(({ controller }) => controller);
  if (owner?.kind === "DaemonSet") return "leave";
  const finished = pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed";
  return owner || finished ? "evict" : "refuse";
}

/**
 * Calls the Eviction API. Resolves to the error message if the caller should wait and retry, as
 * `kubectl drain` does: a PodDisruptionBudget blocks the eviction, or the pod's namespace is being
 * deleted.
 */
export async function evict(client: ApiClient, pod: Pod): Promise<string | undefined> {
  if (pod.metadata.deletionTimestamp) return undefined;
  const { name, namespace } = pod.metadata;
  const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } };
  try {
    await client.createSubresource(Pods, name!, "eviction", body, { namespace });
  } catch (error) {
    if (isApiError(error, "TooManyRequests") || isNamespaceTerminating(error)) {
      return (error as Error).message;
    }
    if (!isNotFound(error)) throw error;
  }
  return undefined;
}
