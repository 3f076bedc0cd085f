import { isNotFound, type Stored } from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { MutationCache, Reconciler, type Result, selfKey } from "@flotilla/controller";
import { advance, durationEnd_ms, initialStatus, nextCheck_ms, type StatusCheckStatus } from "../../flow/status-check.ts";
import { checkHttp } from "../../watch/check-http.ts";
import type { ControllerDeps } from "../deps.ts";
import { type StatusCheckObject, StatusChecks } from "../types.ts";

/** Runs StatusChecks and records their outcomes. */
export function startStatusChecks(deps: ControllerDeps, signal: AbortSignal): Reconciler {
  const { clock, api, informers, requests, events } = deps;
  const checks = informers.informer(StatusChecks);
  const mutationCache = new MutationCache(checks);

  const write = async (check: Stored<StatusCheckObject>, status: StatusCheckStatus): Promise<void> => {
    const { name, namespace } = check.metadata;
    const options = { namespace, subresource: "status" };
    const written = await api.patch(StatusChecks, name, { type: "merge", body: { status } }, options).catch((error) => {
      if (!isNotFound(error)) throw error;
    });
    if (written) mutationCache.mutation(written);
  };

  const reconcile = async (check: Stored<StatusCheckObject>): Promise<Result> => {
    const { spec } = check;
    const status = check.status?.startTime ? check.status : initialStatus(clock.now());
    const due_ms = nextCheck_ms(spec, status);
    if (check.metadata.deletionTimestamp || due_ms === undefined) return undefined;
    const end_ms = durationEnd_ms(spec, status);
    const now_ms = clock.now();
    if (now_ms < Math.min(due_ms, end_ms)) return { requeueAfter_ms: Math.min(due_ms, end_ms) - now_ms };
    const result = now_ms < end_ms ? await checkHttp(spec, clock, requests) : undefined;
    const next = advance(spec, status, result && { outcome: result.outcome, started_ms: now_ms }, clock.now());
    if (result?.why) events.event(check, "Warning", "StatusCheckExecutionFailed", result.why);
    const completed = next.conditions.find(({ type }) => type === "Completed");
    if (completed?.status === "True") {
      events.event(check, "Normal", "StatusCheckCompleted", completed.reason);
    }
    await write(check, next);
    const next_ms = nextCheck_ms(spec, next);
    return next_ms === undefined ? undefined : { requeueAfter_ms: Math.min(next_ms, end_ms) - clock.now() };
  };

  const reconciler = new Reconciler(deps, {
    name: StatusChecks.resource,
    workers: 4,
    reads: [checks],
    reconcile: (key) => {
      const { name, namespace } = splitKey(key);
      const check = checks.lister.get(name, namespace);
      return check ? reconcile(mutationCache.latest(check)) : Promise.resolve(undefined);
    },
  });
  reconciler.watch(checks, selfKey);
  reconciler.start(signal);
  return reconciler;
}
