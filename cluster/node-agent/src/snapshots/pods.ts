// The pods that a restore in place replaces.

import { basename } from "node:path";
import { signal } from "@flotilla/process/proc.ts";
import { Code, RpcError } from "@flotilla/rpc";
import { RuntimeServiceService as Cri } from "@flotilla/rpc/cri";
import type { PodScope } from "@flotilla/rpc/node";
import type { Node } from "../node/node.ts";
import { podContainers } from "../node/pod-containers.ts";
import { findComponents } from "../node/signals.ts";
import { selectPaths } from "./selection.ts";

const OPTIONS = { timeoutMs: 60_000 };
const SYSTEM_NAMESPACE = "kube-system";

const includes = (scope: PodScope, namespace = ""): boolean =>
  scope.namespace ? namespace === scope.namespace : namespace !== SYSTEM_NAMESPACE;

/**
 * Lists the sandboxes of the pods in a scope, including terminating pods that the API no longer
 * has.
 */
async function listSandboxes({ runtime }: Node, scope: PodScope) {
  const { items } = await runtime.call(Cri.listPodSandbox, { filter: undefined }, OPTIONS);
  return items.filter(({ metadata }) => includes(scope, metadata?.namespace));
}

/**
 * Kills the containers in a scope. It doesn't wait for them to exit, because their parents are
 * frozen.
 */
export async function killPods(node: Node, scope: PodScope): Promise<void> {
  const uids = new Set((await listSandboxes(node, scope)).map(({ metadata }) => metadata?.uid));
  const containers = await Promise.all([
    findComponents(node, scope.components),
    ...[...uids].map((uid = "") => podContainers(node.runtime, uid, [])),
  ]);
  for (const { main } of containers.flat()) signal(main, "SIGKILL");
}

/** Returns the paths of the pods' logs and of the links to them, relative to the node's root. */
export function listLogs(root: string, scope: PodScope): string[] {
  // Their names are NAMESPACE_POD_UID and POD_NAMESPACE_CONTAINER.
  return ["var/log/pods/*", "var/log/containers/*"].flatMap((pattern, position) =>
    selectPaths(root, { exclude: ["*"], include: [pattern] }).filter((path) =>
      includes(scope, basename(path).split("_")[position]),
    ),
  );
}

/**
 * Removes the sandboxes and containers in a scope from the runtime. The kubelet then finds no
 * exited containers, and starts new ones without backoff.
 */
export async function removePods(node: Node, scope: PodScope): Promise<void> {
  const { runtime } = node;
  const removeSandbox = async ({ id: podSandboxId }: { id: string }) => {
    await runtime.call(Cri.stopPodSandbox, { podSandboxId }, OPTIONS);
    await runtime.call(Cri.removePodSandbox, { podSandboxId }, OPTIONS);
  };
  const removeContainer = ({ id: containerId }: { id: string }) =>
    runtime.call(Cri.removeContainer, { containerId }, OPTIONS);

  const { containers } = await runtime.call(Cri.listContainers, { filter: undefined }, OPTIONS);
  const ofComponents = containers.filter(
    ({ metadata, labels }) =>
      labels["io.kubernetes.pod.namespace"] === SYSTEM_NAMESPACE &&
      scope.components.includes(metadata?.name ?? ""),
  );
  const removals = [
    ...ofComponents.map(removeContainer),
    ...(await listSandboxes(node, scope)).map(removeSandbox),
  ];
  await Promise.all(removals.map((removal) => removal.catch(ignoreRemoved)));

  // The runtime may have completed a last request of the kubelet meanwhile.
  await Promise.all(
    (await listSandboxes(node, scope)).map((each) => removeSandbox(each).catch(ignoreRemoved)),
  );
}

/** Rethrows any error but NOT_FOUND. A kubelet that wasn't stopped may be removing the same pod. */
function ignoreRemoved(error: unknown): void {
  if (!(error instanceof RpcError) || error.code !== Code.NOT_FOUND) throw error;
}
