// What every format of the report says first.
import { countedSamples, describeRequests, isFailure, type Series } from "../measure/samples.ts";
import {
  type ClientWorkloadResult,
  correctnessFailures,
  type Evaluation,
  evaluateRun,
  format,
  INTERRUPTED,
} from "../measure/verdict.ts";
import type { Outcome } from "../run/run-all.ts";
import type { Run } from "../run/run-once.ts";
import { formatClauses } from "../workloads/circumstances.ts";

export interface RunStory extends Evaluation {
  run: Run;
  /** The number of the run, counting from 1. */
  number: number;
  headline: string;
}

export interface Story {
  /** The main result, as a sentence without a period. */
  headline: string;
  /** The featured run's other reasons for the verdict. */
  others: string[];
  /**
   * The run that is shown in detail: the first with the experiment's verdict, preferably one with
   * incorrect data.
   */
  featured: RunStory;
  runs: RunStory[];
  /** A count such as "3 of 10 runs failed", or "" if there is only one run. */
  tally: string;
}

const RECOVERY_METRICS = [
  "election",
  "firstWrite",
  "firstGoodRequest",
  "rescheduling",
  "recovery",
] as const;
/** A successful request that took longer is mentioned in the headline. */
const SLOW_REQUEST_MS = 1000;
const TALLIES = {
  passed: "passed",
  failed: "failed",
  inconclusive: "had no verdict",
  aborted: "aborted",
};

export function buildStory({ experiment, verdict, runs }: Outcome): Story {
  const stories = runs.map((run, i): RunStory => {
    const evaluation = evaluateRun(run, experiment.spec.expect);
    return { run, number: i + 1, ...evaluation, headline: formatHeadline(evaluation, [run]) };
  });
  const agreeing = stories.filter((story) => story.verdict === verdict);
  const featured = agreeing.find(({ run }) => correctnessFailures(run).length > 0) ?? agreeing[0];
  if (!featured) throw new Error(`no run has the experiment's verdict, ${verdict}`);
  const headline = verdict === "passed" ? formatHeadline(featured, runs) : featured.headline;
  const tally =
    runs.length > 1 ? `${agreeing.length} of ${runs.length} runs ${TALLIES[verdict]}` : "";
  return {
    headline,
    others: featured.reasons.filter((reason) => reason !== headline),
    featured,
    runs: stories,
    tally,
  };
}

function formatHeadline(
  { verdict, reasons: [first = ""] }: Evaluation,
  runs: readonly Run[],
): string {
  if (verdict === "passed") return whatHeld(runs);
  if (first === INTERRUPTED) return "the experiment was interrupted";
  return first.startsWith("the host was busy") ? "the host was too busy for a verdict" : first;
}

/** Returns the strongest claim that these passed runs support. */
function whatHeld(runs: readonly Run[]): string {
  // The targets may differ from run to run.
  const faults = (conjunction?: string) => {
    const [text = "", ...others] = new Set(
      runs.map((run) => formatClauses(run.faults, conjunction)),
    );
    return others.length > 0 ? ` in ${runs.length} runs` : text;
  };
  const workloads = runs.flatMap((run) => run.workloads);
  const tolerated = workloads.find(({ toleratedLoss }) => toleratedLoss)?.toleratedLoss;
  if (tolerated) return `${tolerated}, which is within the limit`;
  if (workloads.length > 0) return `${whatWorkloadsShow(workloads)}${faults()}`;

  const series = countedLoads(runs);
  const loads = countRequests(series);
  const failing = loads.filter(({ failed }) => failed > 0);
  const hadElection = runs.some(({ metrics }) => metrics.election !== undefined);
  if (loads.length > 0 && failing.length === 0 && !hadElection) {
    return `none of ${loads.map(({ text }) => text).join(" and ")} failed${faults()}${describeDisruptions(runs, series)}`;
  }

  const failures =
    failing.length > 0
      ? `; ${failing.map(({ failed, text }) => `${failed} of ${text}`).join(" and ")} failed`
      : "";
  const slowestMs = Math.max(
    0,
    ...runs.flatMap(({ metrics }) => RECOVERY_METRICS.map((name) => metrics[name] ?? 0)),
  );
  if (slowestMs === 0 || slowestMs === Infinity) {
    return `all expectations were met${faults()}${failures}`;
  }
  return `the cluster recovered within ${format("recovery", slowestMs)}${faults("after")}${failures}`;
}

/**
 * Describes disruptions that failed no request. An outage needn't fail a request: a load balancer
 * or TCP may hold it until the server is back. Returns a clause such as ", but the slowest took 4.9
 * s", or "".
 */
function describeDisruptions(runs: readonly Run[], loads: readonly Series[]): string {
  const slowestMs = loads
    .flatMap(({ samples }) => samples)
    .reduce((max, { startMs, endMs }) => Math.max(max, endMs - startMs), 0);
  const recoveryMs = Math.max(...runs.map(({ metrics }) => metrics.recovery ?? 0));

  const clauses = [
    ...(slowestMs > SLOW_REQUEST_MS ? [`the slowest took ${format("recovery", slowestMs)}`] : []),
    ...(recoveryMs > 0
      ? [`the steady state was only restored after ${format("recovery", recoveryMs)}`]
      : []),
  ];
  return clauses.length > 0 ? `, but ${clauses.join(" and ")}` : "";
}

const countedLoads = (runs: readonly Run[]): Series[] =>
  runs.flatMap(({ observations }) =>
    observations.series
      .filter(({ kind }) => kind !== "probe")
      .map((series) => ({ ...series, samples: countedSamples(series, observations) })),
  );

/**
 * Counts the requests of all runs by whose they are. A text is, for example, "120 writes to the
 * Kubernetes API".
 */
function countRequests(loads: readonly Series[]): { failed: number; text: string }[] {
  const counts: { failed: number; text: string }[] = [];
  const groups = Map.groupBy(loads, ({ kind, name }) => describeRequests({ kind, name }));
  for (const [requests, members] of groups) {
    const samples = members.flatMap((series) => series.samples);
    if (samples.length > 0) {
      counts.push({
        failed: samples.filter(isFailure).length,
        text: `${samples.length} ${requests}`,
      });
    }
  }
  return counts;
}

function whatWorkloadsShow(workloads: readonly ClientWorkloadResult[]): string {
  const sum = (count: (workload: ClientWorkloadResult) => number) =>
    workloads.reduce((total, workload) => total + count(workload), 0);
  const areAll = (model: string) => workloads.every((workload) => workload.model === model);
  // Only a set proves that each write is there. In a counter or a queue, operations with an unknown
  // outcome can hide a loss.
  if (areAll("set")) {
    return `none of ${sum(({ writes }) => writes.ok)} acknowledged writes was lost`;
  }
  const operations = sum(({ history }) => history.length);
  return areAll("register")
    ? `a history of ${operations} operations was linearizable`
    : `no anomaly was found in ${operations} operations`;
}

/**
 * Returns how many runs agree with the verdict, and the result of each that the headline doesn't
 * cover. Returns no lines if all runs passed.
 */
export function runLines({ tally, featured, runs }: Story): string[] {
  if (!tally || featured.verdict === "passed") return [];
  const others = runs.filter((story) => story !== featured && story.verdict !== "passed");
  return [
    `${tally}; the headline is that of run ${featured.number} (seed ${featured.run.seed})`,
    ...others.map(
      ({ number, run, verdict, headline }) =>
        `Run ${number} (seed ${run.seed}), ${verdict}: ${headline}`,
    ),
  ];
}
