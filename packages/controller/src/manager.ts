import { type Clock, FatalError, type Logger, type Random, untilAborted } from "@flotilla/base";
import {
  type ApiClient,
  createEventRecorder,
  createInformerFactory,
  type ElectionConfig,
  type EventRecorder,
  type InformerFactory,
  LeaderElector,
} from "@flotilla/client";

export interface ManagerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  client: ApiClient;
}

export interface ManagerOptions {
  /** Whether the shared informers leave out `metadata.managedFields`, to save memory. */
  dropManagedFields?: boolean;
  /** Called before the controllers start. */
  onStartedLeading?(): void;
  /** Called after the controllers have stopped. */
  onStoppedLeading?(): void;
}

/** A background task of a controller, such as a Reconciler. */
export interface Runnable {
  /** Resolves when it has stopped, after its signal has aborted. */
  stopped(): Promise<void>;
}

/** Starts a controller, which must stop when the signal aborts. */
export type StartController = (signal: AbortSignal) => readonly Runnable[];

/**
 * Runs controllers with what they share: leader election, informers, event recorders, health checks
 * and graceful shutdown. It corresponds to controller-runtime's manager.Manager.
 *
 *   const manager = new Manager(deps);
 *   const recorder = manager.eventRecorder({ component: "replicaset-controller" });
 *   manager.addReconciler("replicaset", () => createReconciler(manager.informers, recorder));
 *   const { stop } = manager.start(election);
 *
 * Invariants:
 * 1. With leader election, controllers run only while this process holds the lease.
 * 2. Shutdown has this order: the controllers stop, the lease is released, queued events are sent.
 */
export class Manager {
  readonly informers: InformerFactory;
  private readonly deps: ManagerDeps;
  private readonly options: ManagerOptions;
  private readonly controllers: { name: string; start: StartController }[] = [];
  private readonly recorders: EventRecorder[] = [];
  private running: { name: string; runnables: readonly Runnable[] }[] = [];
  private elector: LeaderElector | undefined;

  constructor(deps: ManagerDeps, options: ManagerOptions = {}) {
    this.deps = deps;
    this.options = options;
    this.informers = createInformerFactory({
      ...deps,
      dropManagedFields: options.dropManagedFields ?? false,
    });
  }

  /**
   * Registers a controller. Controllers start in this order when the manager becomes the leader.
   * `name` also names its health check.
   */
  add(name: string, start: StartController): void {
    this.controllers.push({ name, start });
  }

  /**
   * Registers a controller that consists of one Reconciler. `create` is called when the manager
   * becomes the leader.
   */
  addReconciler(
    name: string,
    create: (signal: AbortSignal) => Runnable & { start(signal: AbortSignal): void },
  ): void {
    this.add(name, (signal) => {
      const reconciler = create(signal);
      reconciler.start(signal);
      return [reconciler];
    });
  }

  /**
   * Creates an event recorder that is flushed on shutdown.
   * @param client writes the events, by default the manager's client
   */
  eventRecorder(
    source: Parameters<typeof createEventRecorder>[1],
    client: ApiClient = this.deps.client,
  ): EventRecorder {
    const recorder = createEventRecorder({ ...this.deps, client }, source);
    this.recorders.push(recorder);
    return recorder;
  }

  /**
   * Returns the health checks: "leaderElection" if there is an election, and one for each running
   * controller. As upstream's, those always pass, so a stuck controller isn't restarted.
   */
  checks(): { name: string; check(): string | undefined }[] {
    const { elector } = this;
    const controllers = this.running.map(({ name }) => ({ name, check: () => undefined }));
    return elector
      ? [{ name: "leaderElection", check: () => elector.fault() }, ...controllers]
      : controllers;
  }

  /**
   * Runs the manager as the main work of a process. If the lease is lost, an unhandled rejection
   * terminates the process, and its supervisor restarts it, as with upstream.
   */
  start(election?: ElectionConfig): { stop(): Promise<void> } {
    const stopping = new AbortController();
    const running = this.run(stopping.signal, election);
    void running.then((result) => {
      if (result === "lost") throw new FatalError("leaderelection lost");
    });
    return {
      stop: async () => {
        stopping.abort();
        await running;
        await this.flushEvents();
      },
    };
  }

  /**
   * Runs the controllers until the signal aborts or the lease is lost. With `election`, it first
   * waits for the lease. Call it only once.
   */
  run(signal: AbortSignal, election?: ElectionConfig): Promise<"lost" | "stopped"> {
    if (!election) return this.lead(signal).then(() => "stopped");
    this.elector = new LeaderElector(this.deps, election);
    return this.elector.run(signal, (term) => this.lead(term));
  }

  /** Sends the events that are still queued. */
  async flushEvents(): Promise<void> {
    await Promise.all(this.recorders.map((recorder) => recorder.flush()));
  }

  private async lead(signal: AbortSignal): Promise<void> {
    this.options.onStartedLeading?.();
    const running = this.controllers.map(({ name, start }) => ({ name, runnables: start(signal) }));
    this.running = running;
    this.informers.start(signal);
    this.deps.log.info("controllers started", { controllers: running.map(({ name }) => name) });
    await untilAborted(signal);
    this.running = [];
    await Promise.all(
      running.flatMap(({ runnables }) => runnables.map((runnable) => runnable.stopped())),
    );
    this.options.onStoppedLeading?.();
  }
}
