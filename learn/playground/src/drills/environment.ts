import {
  type ActiveDrill,
  actionsIn,
  type DrillEnvironment,
  drillShell,
} from "@flotilla/exercise-runner/drills/core";
import type { LabEnvironment } from "@flotilla/exercise-runner/labs/core";
import type { Action, Catalog } from "@flotilla/exercises/drills";
import { flotillaProgram } from "../dashboard/control/flotilla.ts";
import type { Playground } from "../dashboard/playground.ts";
import { kubeconfigFor } from "../terminal/kubeconfig.ts";
import { bugReporter } from "../virtual/bugs.ts";

/**
 * The drill environment of a cluster in a browser tab. There is one per client, and they share the
 * playground's drill.
 */
export class BrowserDrillEnvironment implements DrillEnvironment {
  readonly lab: LabEnvironment;
  readonly catalog: Catalog;
  readonly scripts: DrillEnvironment["scripts"];
  readonly snapshots = undefined;
  private readonly playground: Playground;

  constructor(playground: Playground, lab: LabEnvironment, catalog: Catalog) {
    this.playground = playground;
    this.lab = lab;
    this.catalog = catalog;
    this.scripts = drillShell({
      clock: playground.clock,
      random: playground.simulator.random,
      connect: () => playground.http,
      kubeconfig: (namespace) => kubeconfigFor(playground.home, namespace),
      flotilla: flotillaProgram(playground),
      reportBug: bugReporter(playground.simulator),
    });
  }

  active(): ActiveDrill | undefined {
    return this.playground.drill;
  }

  setActive(drill: ActiveDrill | undefined): void {
    this.playground.drill = drill;
  }

  async actions(sinceMs: number): Promise<Action[]> {
    const { observation, clock } = this.playground;
    return actionsIn((await observation.recording.history(sinceMs, clock.now())).events);
  }
}
