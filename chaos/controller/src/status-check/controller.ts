import { isNotFound, type Stored } from "@flotilla/api";
import {
  advance,
  durationEndMs,
  initialStatus,
  nextCheckMs,
  type StatusCheckStatus,
} from "@flotilla/chaos-experiment";
import { checkHttp } from "@flotilla/chaos-runner";
import { splitKey } from "@flotilla/client";
import { MutationCache, Reconciler, type Result, selfKey } from "@flotilla/controller";
import type { ControllerDeps } from "../deps.ts";
import { type StatusCheckObject, StatusChecks } from "../types.ts";

/** Runs StatusChecks and records their outcomes. */
export function startStatusChecks(deps: ControllerDeps, signal: AbortSignal): Reconciler {
  const { clock, api, informers, requests, events } = deps;
  const checks = informers.informer(StatusChecks);
  const mutationCache = new MutationCache(checks);

  const write = async (
    check: Stored<StatusCheckObject>,
    status: StatusCheckStatus,
  ): Promise<void> => {
    const { name, namespace } = check.metadata;
    const options = { namespace, subresource: "status" };
    const written = await api
      .patch(StatusChecks, name, { type: "merge", body: { status } }, options)
      .catch((error) => {
        if (!isNotFound(error)) throw error;
      });
    if (written) mutationCache.mutation(written);
  };

  const reconcile = async (check: Stored<StatusCheckObject>): Promise<Result> => {
    const { spec } = check;
    const status = check.status?.startTime ? check.status : initialStatus(clock.now());
    const dueMs = nextCheckMs(spec, status);
    if (check.metadata.deletionTimestamp || dueMs === undefined) return undefined;

    const endMs = durationEndMs(spec, status);
    const nowMs = clock.now();
    if (nowMs < Math.min(dueMs, endMs)) return { requeueAfterMs: Math.min(dueMs, endMs) - nowMs };

    const result = nowMs < endMs ? await checkHttp(spec, clock, requests) : undefined;
    const next = advance(
      spec,
      status,
      result && { outcome: result.outcome, startedMs: nowMs },
      clock.now(),
    );

    if (result?.why) events.event(check, "Warning", "StatusCheckExecutionFailed", result.why);
    const completed = next.conditions.find(({ type }) => type === "Completed");
    if (completed?.status === "True") {
      events.event(check, "Normal", "StatusCheckCompleted", completed.reason);
    }

    await write(check, next);
    const nextMs = nextCheckMs(spec, next);
    return nextMs === undefined
      ? undefined
      : { requeueAfterMs: Math.min(nextMs, endMs) - clock.now() };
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
