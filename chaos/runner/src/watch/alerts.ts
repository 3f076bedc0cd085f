import { type Clock, sleep, waitFor } from "@flotilla/base";
import type { ExpectedAlert } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import type { Problem } from "../measure/verdict.ts";
import type { RequestDeps } from "./attempt.ts";
import { prometheusCaller } from "./prometheus.ts";
import { tryOnce } from "./repeat.ts";

const POLL_INTERVAL_MS = 1000;
const REQUEST_TIMEOUT_MS = 5000;
/**
 * How long to wait for an alert to resolve before the faults. An earlier run may have caused it.
 */
const RESOLVE_TIMEOUT_MS = 120_000;

export interface AlertDeps {
  clock: Clock;
  requests: RequestDeps;
  progress: (text: string) => void;
  /**
   * Returns the time of the first fault on the monotonic clock, or undefined if there has been
   * none.
   */
  injectedMs: () => number | undefined;
  /** Aborts when the run is over or interrupted. */
  signal: AbortSignal;
}

/** The `data` of Prometheus's /api/v1/rules. */
interface Rules {
  groups: { rules: Rule[] }[];
}

interface Rule {
  name: string;
  /** Why the rule's last evaluation failed. */
  lastError?: string;
  alerts?: { labels: Record<string, string>; state: string }[];
}

type Reading = { state: "inactive" | "pending" | "firing" } | { state: "unknown"; why: string };

/**
 * Checks that the faults cause an alert to fire in time. Call `prepare` before the faults, and
 * `result` after them. The alert only fails the run if Prometheus has reported throughout that it
 * isn't firing. Without that proof, the run is inconclusive.
 */
export class AlertWatch {
  private readonly alert: ExpectedAlert;
  private readonly deps: AlertDeps;
  private call: ((signal: AbortSignal) => Promise<Rules>) | undefined;
  private problems: Promise<Problem[]> = Promise.resolve([]);

  constructor(alert: ExpectedAlert, deps: AlertDeps) {
    this.alert = alert;
    this.deps = deps;
  }

  /** Waits until the alert is inactive, and then starts watching it. */
  async prepare(): Promise<void> {
    const { clock, progress, signal } = this.deps;
    const isActive = ({ state }: Reading) => state === "pending" || state === "firing";
    let reading = await this.read();
    if (isActive(reading)) {
      progress(`waiting until the alert ${this.title} has resolved`);
      const polling = { timeoutMs: RESOLVE_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS, signal };
      await waitFor(clock, polling, async () => {
        reading = await this.read();
        return !isActive(reading);
      });
    }
    if (reading.state === "inactive") {
      this.problems = this.watch();
    } else {
      const why =
        reading.state === "unknown"
          ? reading.why
          : `it was already ${reading.state} before the first fault`;
      const problem = this.unproven(why);
      progress(problem.reason);
      this.problems = Promise.resolve([problem]);
    }
  }

  /** Resolves once the alert has fired or its time is up, and at once if there was no fault. */
  async result(): Promise<Problem[]> {
    return this.deps.injectedMs() === undefined ? [] : this.problems;
  }

  private async watch(): Promise<Problem[]> {
    const { clock, progress, signal } = this.deps;
    const { within } = this.alert;
    /** Why the state was unknown at some time. The alert may have fired and resolved then. */
    let gap: string | undefined;

    for (; !signal.aborted; await sleep(clock, POLL_INTERVAL_MS, signal)) {
      const injectedMs = this.deps.injectedMs();
      if (injectedMs === undefined) continue;
      const elapsedMs = clock.monotonic() - injectedMs;
      const leftMs = durationToMs(within) - elapsedMs;

      const reading = await this.read();
      if (reading.state === "firing") {
        progress(`the alert ${this.title} is firing`);
        return leftMs >= -POLL_INTERVAL_MS
          ? []
          : [this.unproven(`it was only seen firing after ${within}, and may have begun earlier`)];
      }
      if (reading.state === "unknown") gap = reading.why;
      if (leftMs > 0) continue;

      if (gap !== undefined) return [this.unproven(gap)];
      const pending = reading.state === "pending" ? "; it was still pending" : "";
      return [
        {
          kind: "unavailable",
          reason: `the alert ${this.title} did not fire within ${within}${pending}`,
        },
      ];
    }
    return [];
  }

  private async read(): Promise<Reading> {
    const { clock, requests, signal } = this.deps;
    const { name, labels = {}, prometheus } = this.alert;
    let rules: Rule[] = [];

    const attempt = async (timeout: AbortSignal) => {
      // Older versions of Prometheus ignore the name, and return all rules.
      this.call ??= await prometheusCaller<Rules>(
        prometheus,
        `rules?type=alert&rule_name[]=${encodeURIComponent(name)}`,
        requests,
      );
      rules = (await this.call(timeout)).groups
        .flatMap((group) => group.rules)
        .filter((rule) => rule.name === name);
    };

    const { error } = await tryOnce(clock, attempt, REQUEST_TIMEOUT_MS, signal);
    if (error !== undefined) {
      return { state: "unknown", why: `the request to Prometheus failed: ${error}` };
    }
    if (rules.length === 0) {
      return { state: "unknown", why: "Prometheus has no alerting rule with this name" };
    }

    const states = rules
      .flatMap(({ alerts = [] }) => alerts)
      .filter((alert) =>
        Object.entries(labels).every(([label, value]) => alert.labels[label] === value),
      )
      .map(({ state }) => state);
    if (states.includes("firing")) return { state: "firing" };
    const failure = rules.find(({ lastError }) => lastError)?.lastError;
    if (failure) return { state: "unknown", why: `Prometheus can't evaluate its rule: ${failure}` };
    return { state: states.includes("pending") ? "pending" : "inactive" };
  }

  /** Returns the alert's name and the expected labels, written as in PromQL. */
  private get title(): string {
    const labels = Object.entries(this.alert.labels ?? {}).map(
      ([label, value]) => `${label}=${JSON.stringify(value)}`,
    );
    return labels.length === 0 ? this.alert.name : `${this.alert.name}{${labels.join(",")}}`;
  }

  private unproven(why: string): Problem {
    return { kind: "unproven", reason: `the alert ${this.title} could not be checked: ${why}` };
  }
}
