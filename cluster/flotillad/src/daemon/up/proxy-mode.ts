// Switches kube-proxy's mode on a running cluster.
import {
  DaemonSets,
  isConditionTrue,
  isNotFound,
  isPodReady,
  Nodes,
  type PodSpec,
  Pods,
} from "@flotilla/api";
import { REAL_NODES } from "@flotilla/api/hollow.ts";
import type { Clock } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { getDistribution, getProxyMode } from "@flotilla/cluster-spec";
import {
  ADDON_RECORD,
  applyKubeProxy,
  createAddonConfig,
} from "@flotilla/cluster-spec/addons/index.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Cluster } from "../../cluster/index.ts";
import { waitThroughErrors } from "./wait.ts";

const SYSTEM = { namespace: "kube-system" };
const FLAG = "--proxy-mode=";
const POLL_INTERVAL_MS = 200;
const TIMEOUT_MS = 120_000;

const parseMode = (pod: PodSpec | undefined): string =>
  pod?.containers[0]?.args?.findLast((arg) => arg.startsWith(FLAG))?.slice(FLAG.length) ??
  "userspace";

function ignoreNotFound(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}

/** Returns the mode in kube-proxy's DaemonSet, or undefined if there is none. */
export async function readProxyMode(client: ApiClient): Promise<string | undefined> {
  const daemonSet = await client.get(DaemonSets, "kube-proxy", SYSTEM).catch(ignoreNotFound);
  return daemonSet && parseMode(daemonSet.spec?.template.spec);
}

/**
 * Gives kube-proxy the mode of the cluster's effective spec, and waits until it serves Services.
 * @throws UsageError if a user has taken over its DaemonSet
 */
export async function switchProxyMode(
  cluster: Cluster,
  { clock }: { clock: Clock },
  signal: AbortSignal,
): Promise<void> {
  const client = cluster.apiClient();
  const spec = cluster.effectiveSpec;
  const mode = getProxyMode(spec);
  // kubeadm's kube-proxy has only modes in the kernel.
  if (!getDistribution(spec).capabilities.ownManifests) return;

  if ((await readProxyMode(client)) !== mode) {
    await applyKubeProxy(client, clock, createAddonConfig(spec));
    if ((await readProxyMode(client)) !== mode) {
      throw new UsageError(
        `kube-proxy can't be switched to ${mode} mode, because its DaemonSet was changed or deleted. To restore it: kubectl -n kube-system delete configmap ${ADDON_RECORD}, then flotilla up`,
      );
    }
  }

  const deadlineMs = clock.monotonic() + TIMEOUT_MS;
  await replaceProxies(cluster, clock, deadlineMs, async () => signal.throwIfAborted());
}

/**
 * Replaces the pods whose mode is not their DaemonSet's, and waits until the new ones have their
 * rules. A rolling update would take longer, and would stall at the first node that is down.
 */
export async function replaceProxies(
  cluster: Cluster,
  clock: Clock,
  deadlineMs: number,
  checkAbort: () => Promise<void>,
): Promise<void> {
  const client = cluster.apiClient();

  const reconcile = async () => {
    const { metadata, spec, status } = await client.get(DaemonSets, "kube-proxy", SYSTEM);
    if (status?.observedGeneration !== metadata.generation) {
      throw new Error("the controller manager has not seen the new DaemonSet kube-proxy");
    }
    const mode = parseMode(spec?.template.spec);

    const all = await client.list(Pods, { ...SYSTEM, labelSelector: "k8s-app=kube-proxy" });
    const pods = all.items.filter(
      ({ metadata: { deletionTimestamp, ownerReferences } }) =>
        !deletionTimestamp && ownerReferences?.some(({ uid }) => uid === metadata.uid),
    );
    for (const pod of pods.filter((pod) => parseMode(pod.spec) !== mode)) {
      await client.delete(Pods, pod.metadata.name, SYSTEM).catch(ignoreNotFound);
    }

    const ready = pods.filter((pod) => parseMode(pod.spec) === mode && isPodReady(pod));
    for (const node of (await client.list(Nodes, { labelSelector: REAL_NODES })).items) {
      const { name } = node.metadata;
      const handle = cluster.node(name);
      if (handle?.state !== "running" || !isConditionTrue(node.status?.conditions, "Ready")) {
        continue;
      }

      if (!ready.some((pod) => pod.spec?.nodeName === name)) {
        throw new Error(`kube-proxy on ${name} is not running in ${mode} mode`);
      }
      await cluster.checkProxy(handle.context.node);
    }
    return true;
  };

  await waitThroughErrors(clock, deadlineMs, POLL_INTERVAL_MS, reconcile, checkAbort);
}
