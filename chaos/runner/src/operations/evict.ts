import {
  ignoreNotFound,
  isApiError,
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
const INTERNAL_SERVER_ERROR = 500;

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

    const budgets = await listBudgets(api, pod);
    const refusal = await evict(api, pod).catch((error) => {
      if (budgets.length < 2 || !isApiError(error) || error.code !== INTERNAL_SERVER_ERROR) {
        throw error;
      }
      const names = budgets.map((budget) => budget.metadata.name);
      const problem = `${name} can't be evicted, because several PodDisruptionBudgets select it: ${nameList(names)}`;
      throw new BlockedError(problem, { hasSeveralBudgets: true }, { cause: error });
    });
    const budget = refusal && budgets.find(isExhausted);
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

async function listBudgets(api: ApiClient, { metadata }: Stored<Pod>) {
  const { items } = await api.list(PodDisruptionBudgets, { namespace: metadata.namespace });
  return items.filter(({ spec }) => matchesLabelSelector(spec?.selector, metadata.labels));
}

/** Returns whether a budget allows no eviction although all of its pods are ready. */
function isExhausted({ status }: PodDisruptionBudget): boolean {
  const { disruptionsAllowed, currentHealthy, expectedPods } = { ...STATUS_DEFAULTS, ...status };
  return disruptionsAllowed === 0 && expectedPods > 0 && currentHealthy >= expectedPods;
}
