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
import type { Clock, Logger, Random } from "@flotilla/base";
import { type ApiClient, createInformerFactory, type Informer } from "@flotilla/client";

/** Follows the objects by which it shows how a cluster recovers. Changes arrive within milliseconds, so their times can be measured. */
export class ClusterView {
  private readonly clock: Clock;
  private readonly factory: ReturnType<typeof createInformerFactory>;
  readonly pods: Informer<Pod>;
  readonly nodes: Informer<Node>;
  readonly services: Informer<Service>;
  readonly slices: Informer<EndpointSlice>;
  /** The leases of leaders. */
  readonly leases: Informer<Lease>;
  /** What `when` waits for. */
  private readonly conditions = new Set<() => void>();

  constructor(ports: { clock: Clock; random: Random; log: Logger; api: ApiClient }) {
    this.clock = ports.clock;
    this.factory = createInformerFactory({ ...ports, client: ports.api });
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

  /** Looks again at everything that `when` waits for. Call it if something has changed that isn't an object. */
  lookAgain(): void {
    for (const look of [...this.conditions]) look();
  }

  /** Resolves to the time at which `holds` is true for the first time, on the monotonic clock, or to "never" when `signal` aborts before. */
  when<T extends KubeObject>(informer: Informer<T>, holds: () => boolean, signal: AbortSignal): Promise<number | "never"> {
    return new Promise((resolve) => {
      let stop: (() => void) | undefined;
      const end = (result: number | "never") => {
        resolve(result);
        stop?.();
        this.conditions.delete(look);
        signal.removeEventListener("abort", give);
      };
      const give = () => end("never");
      const look = () => {
        if (holds()) end(this.clock.monotonic());
      };
      if (signal.aborted) return give();
      signal.addEventListener("abort", give, { once: true });
      this.conditions.add(look);
      stop = informer.subscribe({ add: look, update: look, delete: look });
      look();
    });
  }
}
