import { existsSync } from "node:fs";
import type { Install, Layout } from "@flotilla/cluster-spec";
import { Steps } from "@flotilla/control";
import {
  type DashboardContent,
  type DashboardDeps,
  type DashboardOptions,
  DashboardServer,
  follow,
  getAssetsDirectory,
  openTerminal,
  sharedRoutes,
  takeCensus,
} from "@flotilla/dashboard-server";
import type { CommandBackend } from "@flotilla/dashboard-server/core.ts";
import { getLockFile } from "@flotilla/recording/drill-api.ts";
import type { Census, LifecycleAction, RunActionReply } from "@flotilla/rpc/control";
import { Actor } from "./actor.ts";
import { COLLECTORS } from "./collectors/index.ts";
import type { DashboardDaemon } from "./daemon.ts";
import { logHandlers } from "./logs.ts";

/**
 * A cluster's dashboard. flotillad serves it, not the API server, because it must work while
 * everything else is down.
 */
export class Dashboard {
  private readonly dashboardServer: DashboardServer;
  private readonly actor: Actor;
  private readonly content: DashboardContent<ReturnType<DashboardDaemon["cluster"]>>;

  constructor(
    layout: Layout,
    daemon: DashboardDaemon,
    install: Install,
    deps: DashboardDeps,
    options: DashboardOptions = {},
  ) {
    const { clock } = deps;

    const isLocked = () => existsSync(getLockFile(layout.state));
    this.dashboardServer = new DashboardServer(layout.state, { ...deps, isLocked }, options);
    const { observer } = this.dashboardServer;
    const { live, recording } = observer;
    this.actor = new Actor({
      clock,
      daemon,
      live,
      recording,
      beforeAction: () => observer.boost(),
    });

    const steps = () => new Steps(clock, () => {});
    const { faults } = daemon;
    const backend: CommandBackend = {
      stop: (target) => daemon.stop(target, steps()),
      start: (target) => daemon.start(target, 0, steps()),
      act: (action, target) => this.act(action, target),
      beforeFault: () => this.beforeFault(),
      faults,
    };

    const nodeShell = (node: string) => {
      daemon.enter(node); // throws the reason if there can't be a shell
      return ["flotilla", "ssh", node];
    };

    this.content = {
      assets: getAssetsDirectory(install),
      routes: {
        ...sharedRoutes({
          clock,
          layout,
          install,
          observer,
          backend,
          cluster: () => daemon.cluster().spec.name,
        }),
        ...logHandlers(daemon, live),
      },
      sockets: {
        labs: (socket, query) => follow({ layout, install }, "lab", socket, query),
        drills: (socket, query) => follow({ layout, install }, "drill", socket, query),
        terminal: (socket, query) =>
          openTerminal({ clock, nodeShell, layout, install }, socket, query),
      },
      collectors: (sources) => COLLECTORS.map((make) => make({ ...sources, faults })),
      cluster: () => daemon.running(),
    };
  }

  /** Returns the dashboard's URL with its token, or with a single-use token. */
  url(once: boolean): string {
    return this.dashboardServer.url(once);
  }

  /**
   * Starts the collectors and the server. The cluster doesn't depend on the dashboard, so errors
   * are only logged.
   */
  open(): Promise<void> {
    return this.dashboardServer.open(this.content);
  }

  close(): void {
    this.dashboardServer.close();
  }

  /** Kills, pauses, resumes or restarts a node, component or pod. */
  act(action: LifecycleAction, target: string): Promise<RunActionReply> {
    return this.actor.act(action, target);
  }

  /** Counts the nodes and pods that the collectors have seen. */
  census(): Census {
    return takeCensus(this.dashboardServer.observer);
  }

  /** Makes the collectors poll faster, so that the first effects of a fault are recorded. */
  beforeFault(): void {
    this.dashboardServer.observer.boost();
  }
}
