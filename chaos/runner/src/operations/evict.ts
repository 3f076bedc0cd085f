import {
  ignoreNotFound,
  matchesLabelSelector,
  type Pod,
  type PodDisruptionBudget,
  PodDisruptionBudgets,
  Pods,
  type Stored,
} from "@flotilla/api";
import { nameList } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import { drainVerdict, evict } from "@flotilla/client/eviction.ts";
import { EXPERIMENT_LABEL } from "../watch/loads.ts";
import { BlockedError, type OperationDeps, waitUntilDone } from "./wait.ts";

/**
 * How long a budget must refuse an eviction to count as blocking. Its status lags behind its pods.
 */
const BLOCKED_MS = 4000;

/**
 * Returns the pods that `kubectl drain --ignore-daemonsets --delete-emptydir-data` would have to
 * remove from a node. The clients of workloads stay, since they stand for users outside the
 * cluster.
 */
export async function listDrainedPods(
  api: ApiClient,
  node: string,
  onlyNamespaces: readonly string[] | undefined,
): Promise<Stored<Pod>[]> {
  const { items } = await api.list(Pods, { fieldSelector: `spec.nodeName=${node}` });
  return items.filter(
    (pod) =>
      drainVerdict(pod) !== "leave" &&
      !pod.metadata.labels?.[EXPERIMENT_LABEL] &&
      (onlyNamespaces?.includes(pod.metadata.namespace) ?? true),
  );
}

/**
 * Checks that a drain may evict all of these pods.
 * @throws BlockedError if a drain would lose one of these pods, which kubectl refuses too
 */
export function requireControllers(pods: readonly Stored<Pod>[]): void {
  const names = pods
    .filter((pod) => drainVerdict(pod) === "refuse")
    .map(({ metadata }) => metadata.name);
  if (names.length > 0) throw new BlockedError(`no controller would recreate ${nameList(names)}`);
}

/**
 * Evicts pods as soon as their PodDisruptionBudgets allow it, and waits until they are gone.
 * @throws BlockedError after the timeout, or earlier if waiting can't help
 */
export function evictPods(pods: readonly Stored<Pod>[], deps: OperationDeps): Promise<void> {
  const { api, clock } = deps;
  const blockedSinceMs = new Map<string, number>();

  async function findPending({ metadata }: Stored<Pod>): Promise<string | undefined> {
    const { name, namespace, uid } = metadata;
    const pod = await api.get(Pods, name, { namespace }).catch(ignoreNotFound);
    if (pod?.metadata.uid !== uid) return undefined;

    const refusal = await evict(api, pod);
    const budget = refusal && (await findExhaustedBudget(api, pod));
    if (!budget) {
      blockedSinceMs.delete(uid);
      return refusal ? `${name} is not evicted: ${refusal}` : `${name} is still terminating`;
    }

    const sinceMs = blockedSinceMs.get(uid) ?? clock.monotonic();
    blockedSinceMs.set(uid, sinceMs);
    const problem = `the PodDisruptionBudget ${budget.metadata.name} doesn't allow evicting ${name}, although all of its pods are ready`;
    if (clock.monotonic() - sinceMs < BLOCKED_MS) return problem;
    throw new BlockedError(problem, { budget: { namespace, name: budget.metadata.name } });
  }

  return waitUntilDone(deps, async () => (await Promise.all(pods.map(findPending))).find(Boolean));
}

const STATUS_DEFAULTS = { disruptionsAllowed: 0, currentHealthy: 0, expectedPods: 0 };

/** Finds a budget of this pod that allows no eviction although all of its pods are ready. */
async function findExhaustedBudget(
  api: ApiClient,
  { metadata }: Stored<Pod>,
): Promise<Stored<PodDisruptionBudget> | undefined> {
  const { items } = await api.list(PodDisruptionBudgets, { namespace: metadata.namespace });
  return items.find(({ spec, status }) => {
    const { disruptionsAllowed, currentHealthy, expectedPods } = { ...STATUS_DEFAULTS, ...status };
    return (
      matchesLabelSelector(spec?.selector, metadata.labels) &&
      disruptionsAllowed === 0 &&
      expectedPods > 0 &&
      currentHealthy >= expectedPods
    );
  });
}
