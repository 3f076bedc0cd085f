import { lockRoutes } from "@flotilla/dashboard-server/core.ts";
import type { RouteHandler } from "@flotilla/dashboard-server/http/handler.ts";
import { flushAllMicrotasks } from "@flotilla/etcd/virtual";
import type { ActiveDrill } from "@flotilla/exercise-runner/drills/core";
import { LoggingSimulator } from "../nodes/logs.ts";
import { runScenario } from "../scenario/run.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { routeHandlers } from "./handlers.ts";
import { Playground } from "./playground.ts";
import type { SavedCluster } from "./saved.ts";
import { recordStates } from "./states.ts";

/** The highest speed at which every poll of the cluster can make a visible difference. */
const MAX_FULL_POLLING_SPEED = 2;

export interface OpenOptions {
  readonly scenario: Scenario;
  readonly saved?: SavedCluster | undefined;
  /** The drill that is in progress in the saved cluster. */
  readonly drill?: ActiveDrill | undefined;
  /** The seed and Unix time to use if the scenario has no seed. */
  readonly seed: number;
  readonly nowMs: number;
  /** Returns the simulation speed, which is saved with the cluster. */
  readonly speed: () => number;
}

export interface Opened {
  readonly simulator: LoggingSimulator;
  readonly playground: Playground;
  readonly handlers: Record<string, RouteHandler>;
  /** Resolves when the scenario has finished, and rejects if it fails. */
  readonly scenarioDone: Promise<void>;
  /** The state of etcd every ten seconds, if the scenario has a seed. */
  readonly states: readonly string[];
}

/**
 * Starts a cluster and runs a scenario in it. With a seed, the run is deterministic on any
 * platform: the clock starts at a fixed time, and all microtasks are flushed between events, which
 * is slower.
 */
export function openCluster({ scenario, saved, drill, seed, nowMs, speed }: OpenOptions): Opened {
  const simulator =
    scenario.seed === undefined
      ? new LoggingSimulator(seed, undefined, undefined, saved?.at ?? nowMs)
      : new LoggingSimulator(scenario.seed, undefined, flushAllMicrotasks);
  // A seeded run must not depend on the speed, so its poll intervals are fixed.
  const pace = () =>
    scenario.seed === undefined ? Math.max(1, speed() / MAX_FULL_POLLING_SPEED) : 1;
  const playground = new Playground(simulator, saved, pace, saved?.failover ?? scenario.failover);
  playground.drill = drill;
  const states = scenario.seed === undefined ? [] : recordStates(simulator, playground.cluster);
  const routes = { ...routeHandlers(playground, speed), "GET states": async () => states };
  const handlers = lockRoutes(routes, () => playground.observation.isLocked());
  // A permanent subscriber keeps the poll intervals independent of when the dashboard connects.
  playground.observation.subscribe(() => {});
  playground.start();
  const { clock, observation } = playground;
  return {
    simulator,
    playground,
    handlers,
    states,
    scenarioDone: runScenario({ clock, live: observation.live, handlers }, scenario),
  };
}
