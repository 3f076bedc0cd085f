import type { Definitions } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { Registry } from "prom-client";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import type { EtcdStore } from "../storage/etcd-store.ts";
import { storageName } from "../storage/keys.ts";
import { dumpPage } from "./dump.ts";
import { FlowController } from "./fairness.ts";
import { Inflight } from "./inflight.ts";
import { registerFairnessMetrics } from "./metrics.ts";
import { WorkEstimator } from "./work-estimator.ts";

export interface LimitsConfig {
  /** The value of --enable-priority-and-fairness. */
  fairness: boolean;
  maxInflight: { reading: number; mutating: number };
  requestTimeoutMs: number;
}

/** Limits the number of in-flight requests. */
export interface Limits extends Pick<Inflight, "run"> {
  /**
   * Returns a debugging page about the limits, or undefined if the request isn't for such a page.
   */
  page?(call: Call): Reply | undefined;
  start?(): void;
  stop?(): void;
}

/**
 * Returns API Priority and Fairness or, if that is disabled or there are no seats, the
 * max-in-flight limiter.
 */
export function createLimits(
  clock: Clock,
  definitions: Definitions,
  store: EtcdStore,
  metrics: Registry,
  { fairness, maxInflight, requestTimeoutMs }: LimitsConfig,
): Limits {
  const seats = maxInflight.reading + maxInflight.mutating;
  if (!fairness || seats === 0) return new Inflight(maxInflight.reading, maxInflight.mutating);
  const estimator = new WorkEstimator(({ info }) => {
    const def = definitions.find(info.group, info.version, info.resource);
    return def?.storage ? store.cache(storageName(def)) : undefined;
  });
  const deps = {
    clock,
    flowSchemas: store.cache("flowschemas"),
    priorityLevels: store.cache("prioritylevelconfigurations"),
    estimator,
  };
  const created = new FlowController(deps, { seats, requestTimeoutMs });
  registerFairnessMetrics(metrics, created);
  return {
    run: (call, handler) => created.run(call, handler),
    page: (call) => dumpPage(created, call),
    start: () => created.start(),
    stop: () => created.stop(),
  };
}
