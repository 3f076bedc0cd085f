import {
  isConflict,
  type LabelSelector,
  matchesLabelSelector,
  type Pod,
  type PodDisruptionBudget,
  PodDisruptionBudgets,
  Pods,
  type Stored,
  withDisruptionAllowed,
} from "@flotilla/api";
import { type EventRecorder, splitKey } from "@flotilla/client";
import { keysInNamespace, MutationCache, selfKey, semanticEqual } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { printedSelector } from "../shared/printed-selector.ts";
import { warnOfOverlappingBudgets } from "./overlapping-budgets.ts";
import { OwnerScales } from "./owners.ts";
import { type BudgetStatus, needsScale, planBudget } from "./plan.ts";
import { startStaleTargets } from "./stale-targets.ts";

/**
 * If the size of the pods' owners is unknown, the budget is checked again after this time, because
 * no event may come when that changes.
 */
const RETRY_MS = 60_000;

/**
 * Writes into the status of each PodDisruptionBudget how many of its pods may be evicted now. The
 * eviction API enforces this.
 */
export function startDisruptionController(
  context: Needs<"client" | "informers" | "recorder">,
): void {
  const { client, clock, informers } = context;
  const recorder = context.recorder("controllermanager");
  const budgets = informers.informer(PodDisruptionBudgets);
  const pods = informers.informer(Pods);
  const owners = new OwnerScales(context);
  const mutationCache = new MutationCache(budgets);

  const controller = startReconciler(context, [budgets, pods, ...owners.informers], {
    name: "disruption",
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const cached = budgets.lister.get(name, namespace);
      if (!cached) return undefined;
      const budget = mutationCache.latest(cached);
      try {
        return await sync(budget);
      } catch (error) {
        // The cache will soon contain the newer budget or the eviction that was just allowed.
        if (isConflict(error)) throw error;
        const { message } = error as Error;
        const failed = { ...emptyStatus, ...budget.status, disruptionsAllowed: 0 } as BudgetStatus;
        await write(budget, withDisruptionAllowed(failed, clock.now(), message));
        return { requeueAfterMs: RETRY_MS };
      }
    },
  });

  async function sync(
    budget: PodDisruptionBudget,
  ): Promise<{ requeueAfterMs: number } | undefined> {
    const matching = listPods(budget);
    if (matching.length === 0) recorder.event(budget, "Normal", "NoPods", "No matching pods found");
    const scale = needsScale(budget) ? await expectedPods(owners, recorder, budget, matching) : 0;
    const { status, notDeleted, recheckMs } = planBudget(budget, matching, scale, clock.now());
    const { namespace, name } = budget.metadata;
    for (const pod of notDeleted) {
      recorder.event(
        pod,
        "Warning",
        "NotDeleted",
        `Pod was expected by PDB ${namespace}/${name} to be deleted but it wasn't`,
      );
    }
    await write(budget, status);
    return recheckMs === undefined ? undefined : { requeueAfterMs: recheckMs };
  }

  async function write(budget: PodDisruptionBudget, status: BudgetStatus): Promise<void> {
    if (budget.status?.conditions && semanticEqual(status, budget.status)) return;
    mutationCache.mutation(await client.updateStatus(PodDisruptionBudgets, { ...budget, status }));
  }

  const listPods = ({ metadata: { namespace }, spec }: PodDisruptionBudget): Stored<Pod>[] =>
    spec?.selector ? pods.lister.list({ namespace, selector: spec.selector }) : [];

  const covers = ({ spec }: PodDisruptionBudget, pod: Pod) =>
    spec?.selector !== undefined && matchesLabelSelector(spec.selector, pod.metadata.labels);
  const listBudgetKeys = keysInNamespace(budgets.lister, covers);
  controller.watch(budgets, selfKey);
  controller.watch(pods, listBudgetKeys);
  warnOfOverlappingBudgets(recorder, pods, listBudgetKeys);
  startStaleTargets(context, pods);
}

/** Returns how many pods the owners of the matching pods should have. */
async function expectedPods(
  owners: OwnerScales,
  recorder: EventRecorder,
  budget: PodDisruptionBudget,
  matching: Stored<Pod>[],
): Promise<number> {
  try {
    const { scale, unmanaged } = await owners.expected(matching);
    if (unmanaged.length > 0) {
      recorder.event(budget, "Warning", "UnmanagedPods", unmanagedMessage(budget.spec?.selector));
    }
    return scale;
  } catch (error) {
    const message = `Failed to calculate the number of expected pods: ${(error as Error).message}`;
    recorder.event(budget, "Warning", "CalculateExpectedPodCountFailed", message);
    throw error;
  }
}

const emptyStatus = { currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 };

function unmanagedMessage(selector: LabelSelector | undefined): string {
  return (
    `Pods selected by this PodDisruptionBudget (selector: ${printedSelector(selector ?? {})}) were found to be unmanaged. ` +
    "As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. " +
    'To account for these pods please set ".spec.minAvailable" field of the PDB to an integer value.'
  );
}
