import { beforeFirst } from "@flotilla/base";
import type { Expectations } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import type { History, HistoryVerdict, ModelName, WorkloadVerdict } from "@flotilla/checkers";
import { type LoadSummary, loadText } from "@flotilla/process";
import {
  isDuration,
  METRICS,
  type MetricName,
  type Metrics,
  type Observations,
  type RequestMetrics,
} from "./metrics.ts";
import { unsyncedWrites } from "./power.ts";

export type Verdict = "passed" | "failed" | "inconclusive" | "aborted";

/** The exit code of `flotilla chaos run` for each verdict. */
export const EXIT_CODES: Record<Verdict, number> = {
  passed: 0,
  failed: 1,
  inconclusive: 2,
  aborted: 3,
};

/** The result of checking a load's client history. */
export interface HistoryResult extends HistoryVerdict {
  name: string;
}

/** What a workload's clients have observed. Times are in milliseconds since the first fault. */
export interface ClientWorkloadResult extends WorkloadVerdict {
  name: string;
  model: ModelName;
  history: History;
  /**
   * Whether writes were lost, but within the limit for `dataLoss`. That anomaly is not in
   * `anomalies`.
   */
  toleratedLoss?: string;
  /** How a client has crashed or violated the protocol. */
  clientError?: string;
}

/** What is known of a workload while it runs. */
export type ClientWorkloadProgress = Pick<
  ClientWorkloadResult,
  "name" | "model" | "history" | "anomalies" | "outage" | "lostWindow"
>;

/** What a fault or an operation did to one target. */
export interface Impact {
  what: string;
  effect: string;
  /** Whether the fault took effect. The name is part of the JSON report. */
  tookEffect: boolean;
  /** How long after the start of the step the target was hit. */
  delayMs: number;
  /** How long it took to heal the fault; undefined for a one-shot fault. */
  healMs?: number;
}

/** A problem that prevents a run from passing. */
export interface Problem {
  /**
   * - wrong: fails the run.
   * - unavailable: fails the run, unless the host was busy, which may be the cause.
   * - unproven: makes the run inconclusive.
   */
  kind: "wrong" | "unavailable" | "unproven";
  /** A description that names the probe, load or step. */
  reason: string;
  /** The name of the check, if one has found incorrect data. */
  check?: string;
  /** The tail of what the probe, check or step has printed. */
  output?: string;
  /** Set if an operation didn't complete. */
  blocked?: {
    /** The PodDisruptionBudget that forbids it. */
    budget?: { namespace: string; name: string };
    /** Whether the API refuses to evict a pod because several budgets select it. */
    hasSeveralBudgets?: true;
  };
}

export interface RunResult {
  seed: number;
  metrics: Metrics;
  sources?: RequestMetrics["sources"];
  /** What was done to each target, and whether it took effect. */
  impacts: Impact[];
  /** Acknowledged API writes that were missing at the end. */
  lostWrites: string[];
  /** What probes, loads and the steps of the workflow have found. */
  problems: Problem[];
  waitedMs: Observations["waitedMs"];
  /** Pods that should have replaced lost ones and weren't ready in the end. */
  stuck: string[];
  histories: HistoryResult[];
  /** The results of the client workloads. Their anomalies are also in `problems`. */
  workloads: ClientWorkloadResult[];
  /** Why the run was aborted; undefined if it completed. */
  aborted: string | undefined;
  /** The host's load during the run. */
  load: LoadSummary;
}

export interface Evaluation {
  verdict: Verdict;
  reasons: string[];
}

/** The abort reason when the user interrupts a run. */
export const INTERRUPTED = "interrupted";

/**
 * Computes a run's verdict from its worst problem. A run without an effective fault never passes.
 */
export function evaluateRun(run: RunResult, expect: Expectations): Evaluation {
  const { aborted, load } = run;
  const found = (kind: Problem["kind"]) =>
    run.problems.filter((problem) => problem.kind === kind).map(({ reason }) => reason);
  const wrong = correctnessFailures(run);
  const slow =
    aborted === undefined
      ? [...found("unavailable"), ...describeExceededLimits(run, expect)]
      : [aborted, ...found("unavailable")];

  if (wrong.length > 0 && aborted !== INTERRUPTED) {
    return { verdict: "failed", reasons: [...wrong, ...slow] };
  }
  if (load.isBusy && slow.length > 0 && aborted !== INTERRUPTED) {
    // A broken client explains failures better than the host's load does.
    const broken = run.workloads
      .filter(({ clientError }) => clientError)
      .map(({ name, clientError }) => `workload ${name}: ${clientError}`);
    return {
      verdict: "inconclusive",
      reasons: [...broken, `the host was busy: ${loadText(load)}`, ...slow],
    };
  }
  if (aborted !== undefined) return { verdict: "aborted", reasons: [...slow, ...wrong] };
  if (slow.length > 0) return { verdict: "failed", reasons: slow };

  const power = run.workloads.length > 0 ? unsyncedWrites(run.impacts) : undefined;
  const inconclusiveReasons = [
    ...(run.impacts.length === 0 ? ["no fault was injected"] : []),
    ...found("unproven"),
    ...(power?.wereLost === "none"
      ? [`the power failure didn't test durability: ${power.text}`]
      : []),
    ...run.histories
      .filter(({ undecided }) => undecided)
      .map(({ undecided }) => `the linearizability check was inconclusive: ${undecided}`),
    ...(expect.linearizable && !run.histories.some(({ operations }) => operations > 0)
      ? ["no etcd operation was recorded"]
      : []),
    ...(expect.watches &&
    (run.histories.length === 0 || run.histories.some(({ events }) => events === 0))
      ? ["nothing was written that a watch could show"]
      : []),
    ...run.impacts
      .filter(({ tookEffect }) => !tookEffect)
      .map(({ what, effect }) => `the fault had no effect on ${what}: ${effect}`),
    ...limits(expect)
      .filter(([name]) => run.metrics[name] === undefined)
      .map(([name]) => unmeasured(name)),
  ];
  return inconclusiveReasons.length > 0
    ? { verdict: "inconclusive", reasons: inconclusiveReasons }
    : { verdict: "passed", reasons: [] };
}

/**
 * Lists the incorrect data of a run. That fails it even on a CPU-starved host, and even if it was
 * aborted afterward.
 */
export const correctnessFailures = ({ problems, lostWrites, histories }: RunResult): string[] => [
  ...problems.filter(({ kind }) => kind === "wrong").map(({ reason }) => reason),
  ...lostWrites.map((lost) => `an acknowledged write was lost: ${lost}`),
  ...histories.flatMap(({ violations }) =>
    violations.map((violation) => `etcd is not linearizable: ${firstLine(violation)}`),
  ),
  ...histories.flatMap(({ watches }) => watches.map(firstLine)),
];

const unmeasured = (name: MetricName): string =>
  name === "recovery"
    ? 'no probe measured "recovery" after a fault'
    : `${name === "dataLoss" ? "no data was read back" : "nothing was hit"} that "${name}" could measure`;

const firstLine = (text: string): string => beforeFirst(text, "\n");

/**
 * Returns the overall verdict, which is the worst verdict of any run.
 * @param isIncorrect whether a run has found incorrect data. That outweighs an aborted run, which
 *   the damage may well have caused
 */
export function overall(evaluations: readonly Evaluation[], isIncorrect = false): Evaluation {
  const order: readonly Verdict[] = [
    ...(isIncorrect ? (["failed"] as const) : []),
    "aborted",
    "failed",
    "inconclusive",
    "passed",
  ];
  const verdict =
    order.find((each) => evaluations.some((evaluation) => evaluation.verdict === each)) ??
    "aborted";
  const reasons = evaluations
    .filter((evaluation) => evaluation.verdict === verdict)
    .flatMap((evaluation) => evaluation.reasons);
  return { verdict, reasons: [...new Set(reasons)] };
}

/** Returns the upper limits that are set, with times in milliseconds. */
export function limits(expect: Expectations): [MetricName, number][] {
  return (Object.keys(METRICS) as MetricName[])
    .map((name): [MetricName, number] | undefined => {
      const limit = expect[name];
      if (typeof limit === "object") return [name, limit.max];
      if (name === "errorRate" && expect.errorRate) {
        return [name, Number.parseFloat(expect.errorRate)];
      }
      return limit === undefined
        ? undefined
        : [name, typeof limit === "number" ? limit : durationToMs(limit)];
    })
    .filter((limit) => limit !== undefined);
}

/** Returns the lowest value that a metric may have. */
export const getMinimum = (expect: Expectations, name: MetricName): number =>
  (name === "evictionRate" && expect.evictionRate?.min) || 0;

function describeExceededLimits(
  { metrics, sources, stuck, waitedMs }: RunResult,
  expect: Expectations,
): string[] {
  // Without a limit of their own, lost pods must be replaced by the end of the run.
  const isStuck =
    expect.rescheduling === undefined &&
    metrics.rescheduling === Number.POSITIVE_INFINITY &&
    stuck.length > 0;
  const overLimit = limits(expect)
    .map(([name, limit]) => {
      const waited = (waitedMs as Metrics)[name] ?? 0;
      if (waited > limit) {
        return `${METRICS[name]}: not within the ${format(name, waited)} of the fault, and the limit is ${format(name, limit)}`;
      }

      const value = metrics[name];
      const minimum = getMinimum(expect, name);
      if (value !== undefined && minimum > 0 && value < minimum) {
        return `${METRICS[name]}: ${format(name, value)}, and the minimum is ${format(name, minimum)}`;
      }
      if (value === undefined || value <= limit) return undefined;

      const which = name === "rescheduling" ? stuck.join(", ") : sources?.[name];
      return `${METRICS[name]}: ${format(name, value)}, and the limit is ${format(name, limit)}${which ? ` (${which})` : ""}`;
    })
    .filter((reason) => reason !== undefined);

  return isStuck
    ? [...overLimit, `pods without a ready replacement: ${stuck.join(", ")}`]
    : overLimit;
}

/** Formats a metric: "231 ms", "12.4 s", "never", "0.095/s", "12.5%", or a plain count. */
export function format(name: MetricName, value: number): string {
  if (name === "evictionRate") return `${Number(value.toPrecision(3))}/s`;
  if (name === "errorRate") return `${Number(value.toPrecision(3))}%`;
  if (!isDuration(name)) return String(value);
  if (value === Number.POSITIVE_INFINITY) return "never";
  return value < 1000 ? `${Math.round(value)} ms` : `${(value / 1000).toFixed(1)} s`;
}
