import {
  type EndpointSlice,
  EndpointSlices,
  type KubeObject,
  type Lease,
  Leases,
  type Node,
  Nodes,
  type Pod,
  Pods,
  type Service,
  Services,
} from "@flotilla/api";
import type { Clock, Logger, Random, Timer } from "@flotilla/base";
import { type ApiClient, createInformerFactory, type Informer } from "@flotilla/client";
import { StalePods } from "./stale-pods.ts";

/**
 * A condition may read all pods and nodes. With more than this, it isn't evaluated for every
 * change.
 */
const MAX_OBJECTS = 500;
/**
 * In a large cluster, conditions are evaluated at intervals: five times a second with 10,000
 * objects.
 */
const INTERVAL_MS_PER_OBJECT = 0.02;

/**
 * Informers for the objects that show a cluster's recovery. Events arrive within milliseconds, so
 * they can be timed.
 */
export class ClusterView {
  private readonly clock: Clock;
  private readonly factory: ReturnType<typeof createInformerFactory>;
  readonly pods: Informer<Pod>;
  readonly nodes: Informer<Node>;
  readonly services: Informer<Service>;
  readonly slices: Informer<EndpointSlice>;
  /** The leader election Leases. */
  readonly leases: Informer<Lease>;
  readonly stalePods = new StalePods(() => this.pods.lister.list());
  /** What `when` waits for. */
  private readonly conditions = new Set<() => void>();

  constructor(deps: { clock: Clock; random: Random; log: Logger; api: ApiClient }) {
    this.clock = deps.clock;
    this.factory = createInformerFactory({ ...deps, client: deps.api });
    this.pods = this.factory.informer(Pods);
    this.nodes = this.factory.informer(Nodes);
    this.services = this.factory.informer(Services);
    this.slices = this.factory.informer(EndpointSlices);
    this.leases = this.factory.informer(Leases, { namespace: "kube-system" });
  }

  async start(signal: AbortSignal): Promise<void> {
    this.factory.start(signal);
    await this.factory.synced();
  }

  /** Reevaluates all conditions of `when`. Call after a change that no informer reports. */
  recheck(): void {
    for (const check of [...this.conditions]) check();
  }

  /**
   * Resolves to the time at which `holds` is true for the first time, on the monotonic clock, or to
   * "never" when `signal` aborts before.
   */
  when<T extends KubeObject>(
    informer: Informer<T>,
    holds: () => boolean,
    signal: AbortSignal,
  ): Promise<number | "never"> {
    return new Promise((resolve) => {
      let stop: (() => void) | undefined;
      let timer: Timer | undefined;
      const objects = this.pods.lister.size + this.nodes.lister.size;

      const finish = (result: number | "never") => {
        resolve(result);
        stop?.();
        timer?.cancel();
        this.conditions.delete(check);
        signal.removeEventListener("abort", onAbort);
      };
      const onAbort = () => finish("never");

      const check = () => {
        timer?.cancel();
        timer = undefined;
        if (holds()) finish(this.clock.monotonic());
      };
      const checkSoon = () => {
        timer ??= this.clock.setTimeout(check, objects * INTERVAL_MS_PER_OBJECT);
      };
      const onChange = objects > MAX_OBJECTS ? checkSoon : check;

      if (signal.aborted) return onAbort();
      signal.addEventListener("abort", onAbort, { once: true });
      this.conditions.add(check);
      stop = informer.subscribe({ add: onChange, update: onChange, delete: onChange });
      check();
    });
  }
}
