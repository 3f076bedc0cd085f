import { isNotFound, type Pod } from "@flotilla/api";
import { formatError } from "../../errors.ts";
import type { DrainCall } from "./drain.ts";

/**
 * The drain filter's result for one pod. Without a warning or error, nothing is printed about it.
 */
interface PodDeleteStatus {
  readonly remove: boolean;
  readonly warning?: string;
  readonly error?: string;
}
const REMOVE: PodDeleteStatus = { remove: true };

/**
 * Returns the pods to delete from a node, and warnings and errors that group the affected pods by
 * reason.
 */
export async function podsForDeletion(
  call: DrainCall,
  node: string,
): Promise<{ pods: Pod[]; warnings: string[]; errors: string[] }> {
  const query = {
    fieldSelector: `spec.nodeName=${node}`,
    labelSelector: call.flags["pod-selector"],
  };
  const { items } = await call.server.request<{ items: Pod[] }>("/api/v1/pods", { query });
  const results: { pod: Pod; verdict: PodDeleteStatus }[] = [];
  for (const pod of items) results.push({ pod, verdict: await decideDeleteStatus(pod, call) });

  const grouped = (field: "warning" | "error"): [string, string][] => {
    const groups = Map.groupBy(results, ({ verdict }) => verdict[field]);
    const lists: [text: string, pods: string][] = [];
    for (const [text, members] of groups) {
      if (text === undefined) continue;
      const names = members.map(
        ({ pod: { metadata } }) => `${metadata.namespace}/${metadata.name}`,
      );
      lists.push([text, names.join(", ")]);
    }
    return lists;
  };

  return {
    pods: results.filter(({ verdict }) => verdict.remove).map(({ pod }) => pod),
    warnings: grouped("warning").map(([text, pods]) => `${text}: ${pods}`),
    errors: grouped("error").map(([text, pods]) => `cannot delete ${text}: ${pods}`),
  };
}

async function decideDeleteStatus(
  pod: Pod,
  { flags, server }: DrainCall,
): Promise<PodDeleteStatus> {
  const { metadata, spec, status } = pod;
  const isTerminal = status?.phase === "Succeeded" || status?.phase === "Failed";
  const owner = metadata.ownerReferences?.find(({ controller }) => controller);

  if (owner?.kind === "DaemonSet" && !isTerminal) {
    const path = `/apis/apps/v1/namespaces/${metadata.namespace}/daemonsets/${owner.name}`;
    const missing = await server.request(path).then(
      () => undefined,
      (error) => error,
    );
    if (missing) {
      return isNotFound(missing) && flags.force
        ? { remove: true, warning: formatError(missing) }
        : { remove: false, error: formatError(missing) };
    }
    if (!flags["ignore-daemonsets"]) {
      return { remove: false, error: "DaemonSet-managed Pods (use --ignore-daemonsets to ignore)" };
    }
    return { remove: false, warning: "ignoring DaemonSet-managed Pods" };
  }

  if (metadata.annotations?.["kubernetes.io/config.mirror"] !== undefined) return { remove: false };
  if (isTerminal) return REMOVE;
  if (spec?.volumes?.some(({ emptyDir }) => emptyDir) && !flags["delete-emptydir-data"]) {
    return {
      remove: false,
      error: "Pods with local storage (use --delete-emptydir-data to override)",
    };
  }

  if (owner) return REMOVE;
  if (flags.force) return { remove: true, warning: "deleting Pods that declare no controller" };
  return { remove: false, error: "Pods that declare no controller (use --force to override)" };
}
