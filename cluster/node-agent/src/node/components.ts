import type { Clock } from "@flotilla/base";
import { type ProcessId, startTimeMs } from "@flotilla/process/proc.ts";
import { type NodeComponent, NodeComponent_State as State } from "@flotilla/rpc/node";
import { isPaused, SystemContainers } from "@flotilla/supervisor";
import type { Node } from "./node.ts";

export interface Component {
  name: string;
  /** The component's main process, or undefined if it has exited. */
  main: ProcessId | undefined;
  restarts: number;
  isService: boolean;
}

/** The node's services, and the components of the cluster that run in its containers. */
export class Components {
  private readonly node: Pick<Node, "services">;
  private readonly clock: Clock;
  private readonly containers: SystemContainers;
  private listedMs = Number.NEGATIVE_INFINITY;
  private refreshing: Promise<unknown> | undefined;
  /**
   * Start times by component. They are computed once, because each computation would round
   * differently.
   */
  private readonly started = new Map<string, ProcessId & { atMs: number }>();

  constructor(node: Pick<Node, "services" | "paths">, runtime: Node["runtime"], clock: Clock) {
    this.node = node;
    this.clock = clock;
    this.containers = new SystemContainers(runtime, node.paths.podLogs);
  }

  /** Queries the container runtime, unless it is down, and returns all components. */
  async list(): Promise<Component[]> {
    this.listedMs = this.clock.monotonic();
    await this.containers.refresh();
    return this.known();
  }

  /** Lists the components in the background if the last list is older than `maxAgeMs`. */
  refresh(maxAgeMs: number): void {
    if (this.refreshing || this.clock.monotonic() - this.listedMs < maxAgeMs) return;
    this.refreshing = Promise.allSettled([this.list()]).finally(() => {
      this.refreshing = undefined;
    });
  }

  /**
   * Returns the components of the last list with their current state. It only reads /proc, which is
   * cheap.
   */
  known(): Component[] {
    return [
      ...this.containers.known().map(({ component, main, attempt }) => ({
        name: component,
        main,
        restarts: attempt,
        isService: false,
      })),
      ...this.node.services.all.map(({ spec, process, restartCount }) => ({
        name: spec.component,
        main: process,
        restarts: restartCount,
        isService: true,
      })),
    ];
  }

  /** Returns the known components in the format of the node's status. */
  describe(): NodeComponent[] {
    return this.known().map(({ name, main, restarts, isService }) => ({
      component: name,
      state: !main ? State.EXITED : isPaused(main) ? State.PAUSED : State.RUNNING,
      pid: main?.pid ?? 0,
      restarts,
      startedMs: main ? this.getStart(name, main) : 0,
      service: isService,
    }));
  }

  private getStart(name: string, main: ProcessId): number {
    const before = this.started.get(name);
    if (before?.pid === main.pid && before.startTicks === main.startTicks) return before.atMs;
    const atMs = startTimeMs(main, this.clock.now());
    this.started.set(name, { pid: main.pid, startTicks: main.startTicks, atMs });
    return atMs;
  }
}
