import { type Random, seededRandom } from "@flotilla/base";
import type { Experiment } from "@flotilla/chaos-experiment";
import { correctnessFailures, type Evaluation, evaluateRun, overall } from "../measure/verdict.ts";
import { runInProxyMode } from "./proxy-mode.ts";
import { ReorderBuffer } from "./reorder-buffer.ts";
import { type Run, type RunDeps, runOnce } from "./run-once.ts";

export interface Outcome extends Evaluation {
  experiment: Experiment;
  runs: Run[];
  /** Names the components and their versions when the runs began. */
  distribution: string;
  /** The names of the failover shortcuts that were on when the runs began. */
  failoverShortcuts: readonly string[];
  /** The flags that the user had set, such as "etcd --election-timeout=500". */
  flags: readonly string[];
  /** kube-proxy's mode during the runs. */
  proxyMode: string;
  nodes: readonly { role: string }[];
  /** A sentence that lists the destinations that a temporary cluster has blocked. */
  blockedEgress?: string | undefined;
}

export interface RunAllDeps extends Omit<RunDeps, "random" | "progress"> {
  /** Chooses seeds if the experiment has none. */
  random: Random;
  print: (text: string) => void;
}

/** Random seeds are below this, so that they are easy to type. */
export const SEEDS = 1_000_000;

/**
 * Performs all runs of an experiment. Stops after an aborted run, since the cluster may be in a bad
 * state.
 */
export function runAll(experiment: Experiment, deps: RunAllDeps): Promise<Outcome> {
  const { metadata, spec } = experiment;
  deps.print(`${metadata.name}${spec.description ? `: ${spec.description}` : ""}\n`);
  return runInProxyMode(spec.proxyMode, deps, (signal) =>
    performRuns(experiment, { ...deps, signal }),
  );
}

async function performRuns(experiment: Experiment, deps: RunAllDeps): Promise<Outcome> {
  const { spec } = experiment;
  const first = spec.seed ?? Math.floor(deps.random.next() * SEEDS);
  const runs: Run[] = [];
  // A snapshot brings its own release, flags and nodes.
  let status = await deps.control.status();
  const onRestore = async () => {
    status = await deps.control.status();
  };

  for (let i = 0; i < spec.runs && !runs.at(-1)?.aborted; i++) {
    const seed = first + i;
    if (spec.runs > 1) deps.print(`Run ${i + 1} of ${spec.runs}, seed ${seed}\n`);
    const beganMs = deps.clock.monotonic();
    const lines = new ReorderBuffer(deps.clock, (text, atMs) => {
      deps.print(`  ${((atMs - beganMs) / 1000).toFixed(3).padStart(8)} s  ${text}\n`);
    });
    const progress = (text: string, atMs: number) => lines.add(text, atMs);
    const runDeps = { ...deps, random: seededRandom(seed), progress, onRestore };
    runs.push(await runOnce(experiment, seed, runDeps).finally(() => lines.flush()));
  }

  const { distribution, failoverShortcuts, proxyMode, nodes, config } = status;
  const flags = (config?.flags ?? []).map(
    ({ component, name, value }) => `${component} --${name}=${value}`,
  );
  const evaluations = runs.map((run) => evaluateRun(run, spec.expect));
  const isIncorrect = runs.some((run) => correctnessFailures(run).length > 0);
  return {
    experiment,
    runs,
    distribution,
    failoverShortcuts,
    flags: flags.map((flag) => runs[0]?.redact(flag) ?? flag),
    proxyMode,
    nodes,
    ...overall(evaluations, isIncorrect),
  };
}
