// What drills read from a cluster themselves, rather than with scripts.
import {
  type Condition,
  type KubeObject,
  Namespaces,
  Nodes,
  Pods,
  type ResourceType,
} from "@flotilla/api";
import { retry, withTimeout } from "@flotilla/base";
import {
  buildInventory,
  INVENTORIED,
  type Inventory,
  type Needs,
  type NodeNames,
} from "@flotilla/exercises/drills";
import { type LabEnvironment, SIMULATED } from "../../labs/core.ts";
import { DrillError } from "../errors.ts";
import type { DrillEnvironment } from "./environment.ts";

const REQUEST_TIMEOUT_MS = 20_000;
const RETRY_TIMEOUT_MS = 5_000;
const POLL_INTERVAL_MS = 500;

export async function describeCluster({
  lab,
  snapshots,
  nodeDisks = false,
}: DrillEnvironment): Promise<{ nodes: NodeNames; size: Needs }> {
  const { nodes, config } = await lab.control.status();
  const named = (role: string) =>
    nodes.filter((node) => node.role === role).map(({ name }) => name);
  const controlPlanes = named("control-plane");
  const workers = named("worker");
  const realNodes = nodes.every(({ runtime }) => runtime !== SIMULATED);
  return {
    nodes: { controlPlanes, workers },
    size: {
      controlPlanes: controlPlanes.length,
      workers: workers.length,
      realNodes,
      nodeDisks,
      dockerInNodes: config?.runtime === "docker" && !config.dockerEndpoint,
      snapshots: (await snapshots?.areSupported()) ?? false,
    },
  };
}

async function list(
  { api, deps }: LabEnvironment,
  type: ResourceType<unknown>,
  namespace?: string,
): Promise<KubeObject[]> {
  const { items } = await withTimeout(deps.clock, REQUEST_TIMEOUT_MS, (signal) =>
    api.list(type, { namespace, signal }),
  );
  return items as KubeObject[];
}

/**
 * Retries, because an API server may just be restarting.
 * @throws DrillError if the API is unavailable
 */
export function takeInventory(
  lab: LabEnvironment,
  timeoutMs = RETRY_TIMEOUT_MS,
): Promise<Inventory> {
  return retry(lab.deps.clock, { timeoutMs, intervalMs: POLL_INTERVAL_MS }, async () => {
    const lists = await Promise.all(
      INVENTORIED.map(async (type) => [type.resource, await list(lab, type)] as const),
    );
    return buildInventory(new Map(lists));
  }).catch((error: Error) => {
    throw new DrillError((messages) => messages.apiUnavailable(error.message), { cause: error });
  });
}

/** Returns the UID of the namespace kube-system, which only changes if etcd loses its data. */
export async function readClusterUid(lab: LabEnvironment): Promise<string> {
  const namespaces = await list(lab, Namespaces);
  return namespaces.find(({ metadata }) => metadata.name === "kube-system")?.metadata.uid ?? "";
}

function isReady(object: KubeObject): boolean {
  const { phase, conditions = [] } = (object["status"] ?? {}) as {
    phase?: string;
    conditions?: Condition[];
  };
  return (
    phase === "Succeeded" ||
    conditions.some(({ type, status }) => type === "Ready" && status === "True")
  );
}

/**
 * Returns whether a pod belongs to the control plane, the cluster DNS or kube-proxy. Users run pods
 * in kube-system too, and one of theirs that fails is no reason to restore the cluster.
 */
function isSystemPod({ metadata: { labels = {} } }: KubeObject): boolean {
  return (
    labels["tier"] === "control-plane" ||
    labels["k8s-app"] === "kube-dns" ||
    labels["k8s-app"] === "kube-proxy"
  );
}

/**
 * Checks that the cluster's nodes, components and system pods are healthy.
 * @throws Error that says what is wrong
 */
async function checkHealth(lab: LabEnvironment, clusterUid: string | undefined): Promise<void> {
  const { nodes, components } = await lab.control.status();
  const down = [...nodes, ...components].find(({ state }) => state !== "running");
  if (down) throw new Error(`${down.name}: ${down.state}`);
  const [registered, pods] = await Promise.all([list(lab, Nodes), list(lab, Pods, "kube-system")]);
  const notReady = [...registered, ...pods.filter(isSystemPod)].find((object) => !isReady(object));
  if (notReady) throw new Error(`${notReady.metadata.name}: NotReady`);
  if (clusterUid !== undefined && clusterUid !== (await readClusterUid(lab))) {
    throw new Error("etcd has lost its data");
  }
}

/**
 * Waits until all components run, and all nodes and system pods are Ready. Resolves to what is
 * still wrong, or to undefined.
 */
export const awaitHealth = (
  lab: LabEnvironment,
  timeoutMs: number,
  clusterUid?: string,
): Promise<string | undefined> =>
  retry(lab.deps.clock, { timeoutMs, intervalMs: POLL_INTERVAL_MS }, () =>
    checkHealth(lab, clusterUid),
  ).then(
    () => undefined,
    (error: Error) => error.message,
  );
