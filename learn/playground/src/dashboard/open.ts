import type { RouteHandler } from "@flotilla/dashboard-server/http/handler.ts";
import { flushAllMicrotasks } from "@flotilla/etcd/virtual";
import { LoggingSimulator } from "../nodes/logs.ts";
import { runScenario } from "../scenario/run.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { answersOf } from "./handlers.ts";
import type { SavedCluster } from "./saved.ts";
import { Site } from "./site.ts";
import { noteStates } from "./states.ts";

/** Up to this speed, each look at the cluster can make a difference on the screen. */
const SEEN_SPEED = 2;

export interface Wanted {
  readonly scenario: Scenario;
  readonly saved?: SavedCluster | undefined;
  /** The seed and the Unix time of a cluster without a seed of its own. */
  readonly seed: number;
  readonly now_ms: number;
  /** Returns how fast time passes, which a saved cluster remembers. */
  readonly speed: () => number;
}

export interface Opened {
  readonly simulator: LoggingSimulator;
  readonly site: Site;
  readonly answers: Record<string, RouteHandler>;
  /** Resolves when the scenario has happened. Rejects if it can't. */
  readonly happened: Promise<void>;
  /** What the store contained every ten seconds, if the scenario has a seed. */
  readonly states: readonly string[];
}

/**
 * Starts a cluster in which a scenario happens. If the scenario has a seed, everything is the same each time, wherever this runs: the
 * time begins at the same moment, and each event waits until the one before has had all its consequences, which takes longer.
 */
export function openCluster({ scenario, saved, seed, now_ms, speed }: Wanted): Opened {
  const simulator =
    scenario.seed === undefined
      ? new LoggingSimulator(seed, undefined, undefined, saved?.at ?? now_ms)
      : new LoggingSimulator(scenario.seed, undefined, flushAllMicrotasks);
  // With a seed, the same must happen at each speed, so the cluster is always looked at in the same way.
  const pace = () => (scenario.seed === undefined ? Math.max(1, speed() / SEEN_SPEED) : 1);
  const site = new Site(simulator, saved, pace);
  const states = scenario.seed === undefined ? [] : noteStates(simulator, site.cluster);
  const answers = { ...answersOf(site, speed), "GET states": async () => states };
  // With somebody who always watches, the cluster is observed in the same way whenever a page opens.
  site.observation.subscribe(() => {});
  site.start();
  const { clock, observation } = site;
  return { simulator, site, answers, states, happened: runScenario({ clock, live: observation.live, answers }, scenario) };
}
