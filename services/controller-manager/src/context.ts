import { getTraceparent, type KubeObject } from "@flotilla/api";
import type { Tracer } from "@flotilla/base";
import {
  type ApiClient,
  type EventRecorder,
  type InformerFactory,
  type InformerSync,
  type PathReader,
  type RateLimit,
  splitKey,
} from "@flotilla/client";
import { Reconciler, type ReconcilerDeps, type ReconcilerOptions } from "@flotilla/controller";
import type { ManagerConfig } from "./config.ts";
import { RETRIES } from "./retries.ts";

/** The dependencies of every controller's reconcile loop. */
export interface LoopDeps extends ReconcilerDeps {
  /** Aborts when the manager stops or loses its lease. */
  signal: AbortSignal;
  /** Records spans. Undefined if tracing is off. */
  tracer?: Tracer | undefined;
  /** Called with every new reconciler, to include it in the controller's health check. */
  started?(reconciler: Reconciler): void;
}

/** Everything that the manager can give to a controller. */
export interface ControllerContext extends LoopDeps {
  client: ApiClient;
  readPath: PathReader;
  informers: InformerFactory;
  config: ManagerConfig;
  recorder(component: string): EventRecorder;
}

/**
 * The subset of the context that one controller uses: LoopDeps plus the named dependencies and
 * settings:
 *
 *   startDeploymentController(context: Needs<"client" | "informers" | "recorder", "concurrentSyncs">)
 */
export type Needs<
  Dependency extends Exclude<keyof ControllerContext, keyof LoopDeps | "config">,
  Setting extends keyof ManagerConfig = never,
> = LoopDeps & Pick<ControllerContext, Dependency> & { config: Pick<ManagerConfig, Setting> };

export interface ControllerDefinition {
  /** Upstream's name, which `--controllers` accepts. */
  name: string;
  /** Upstream's name before version 1.28, which `--controllers` also accepts. */
  alias: string;
  /**
   * The service account in kube-system that the controller uses with
   * `--use-service-account-credentials`. It has the same name as in upstream. If it is unset, the
   * controller uses the controller manager's own credentials.
   */
  account?: string;
  /**
   * The factors by which --kube-api-qps and --kube-api-burst are multiplied for this controller, as
   * in upstream.
   */
  rateFactors?: RateLimit;
  start(context: ControllerContext): void;
}

export interface LoopOptions extends ReconcilerOptions {
  /**
   * The kind and the lister of the objects that the work queue's keys refer to. Their
   * reconciliations get spans, which continue the trace of the object's last change.
   */
  traces?: {
    kind: string;
    lister: { get(name: string, namespace?: string): Pick<KubeObject, "metadata"> | undefined };
  };
}

/**
 * Starts a reconciler that works until the manager stops and is included in the controller's health
 * check.
 */
export function startReconciler(
  context: LoopDeps,
  reads: InformerSync[],
  options: LoopOptions,
): Reconciler {
  const reconciler = new Reconciler(context, {
    queue: RETRIES[options.name],
    ...options,
    reads,
    reconcile: withTracing(context, options),
  });
  context.started?.(reconciler);
  reconciler.start(context.signal);
  return reconciler;
}

function withTracing(
  { tracer, clock }: LoopDeps,
  { traces, reconcile }: LoopOptions,
): LoopOptions["reconcile"] {
  if (!tracer || !traces) return reconcile;
  return (key, signal) => {
    const { name, namespace } = splitKey(key);
    const object = traces.lister.get(name, namespace);
    if (!object) return reconcile(key, signal);
    const attributes = {
      "k8s.namespace.name": namespace,
      [`k8s.${traces.kind.toLowerCase()}.name`]: name,
    };
    const options = { parent: getTraceparent(object, clock.now()), attributes };
    return tracer.run(
      `reconcile ${traces.kind}`,
      options,
      async () => (await reconcile(key, signal)) ?? undefined,
    );
  };
}
