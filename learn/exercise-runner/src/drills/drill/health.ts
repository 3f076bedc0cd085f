import type { ApplicationHealth } from "@flotilla/exercises/drills";
import type { DrillEnvironment } from "./environment.ts";
import { drillFor } from "./lifecycle.ts";
import { DrillScripts } from "./scripts.ts";

/**
 * The number of recent requests that determine the application's health. It is large enough that an
 * application which fails a third of its requests rarely appears healthy.
 */
const WINDOW = 10;
/** The number of failures in a row after which the application is down, whatever came before. */
const DOWN_AFTER = 4;

/** Runs the application's `probe` while a drill is open, and sums up its latest results. */
export class HealthMonitor {
  private readonly env: DrillEnvironment;
  /** Whether each recent request has succeeded. The oldest result comes first. */
  private results: boolean[] = [];

  constructor(env: DrillEnvironment) {
    this.env = env;
  }

  get health(): ApplicationHealth {
    const { results } = this;
    if (results.length === 0) return "unknown";
    if (!results.includes(false)) return "healthy";
    return results.slice(-DOWN_AFTER).includes(true) ? "degraded" : "down";
  }

  async probe(): Promise<void> {
    const active = this.env.active();
    const drill = active?.phase === "open" ? drillFor(this.env, active) : undefined;
    const script = drill?.application.probe;
    const outcome =
      drill && script
        ? await new DrillScripts(this.env, drill).attempt(drill.application, script)
        : undefined;

    const isConclusive = outcome?.code === 0 || outcome?.code === 1;
    this.results = isConclusive ? [...this.results, outcome.passed].slice(-WINDOW) : [];
  }
}
