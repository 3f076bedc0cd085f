// Runs test processes in parallel, so that no CPU is idle while tests are left.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, constants, cpus, getPriority, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ROOT } from "../lib/repository.ts";
import { cpuTimeSeconds, type Result, readResults } from "./results.ts";

/** Test files that run in one process. */
export interface Job {
  stage: string;
  files: string[];
  /** The timeout of each file. */
  timeoutSeconds: number;
  /** Whether polls give up after seconds in files that start no process. See load-files.ts. */
  failFast?: boolean;
  /**
   * A "cluster" job starts a cluster. A "simulation" runs in virtual time, so it can use the CPU
   * time that nothing else wants. A "browser" job ignores niceness, because Chromium has its own
   * session. Beside a cluster, only one runs at a time, after the "default" jobs have started.
   */
  kind: "cluster" | "simulation" | "browser" | "default";
}

/** Limits memory usage. */
export const MAX_PROCESSES_PER_CPU = 4;
/** Two clusters at once slow each other down so much that tests time out. */
const MAX_CLUSTERS = 1;
const POLL_INTERVAL_MS = 400;
/** No additional process starts while less than this fraction of a CPU is idle. */
const MIN_IDLE_CPUS = 0.5;
/** A process that a test has leaked may keep the output pipe open. */
const OUTPUT_TIMEOUT_MS = 5_000;

/**
 * Shell arguments that run a command at the lowest priority. Linux first weighs sessions against
 * each other, and then the processes in each session (see autogroups in sched(7)), so the command
 * needs its own session.
 */
const LOWEST_PRIORITY = [
  "-c",
  'echo 19 2>/dev/null >/proc/self/autogroup; exec nice -n 19 "$@"',
  "sh",
];

/**
 * Cluster tests run sequentially, so they are the critical path, and a cluster uses CPU for as long
 * as they last. Other tests yield.
 */
const DEFAULT_NICENESS = 5;

/**
 * Tests allocate many short-lived objects. With a larger young generation, V8 copies fewer, which
 * saves simulations 14% of their CPU time.
 */
const SEMI_SPACE_MB = 32;

/**
 * @param streamOutput whether to print output immediately. Otherwise it is buffered, so that
 *   parallel processes don't interleave
 */
function start(
  job: Job,
  env: NodeJS.ProcessEnv,
  streamOutput: boolean,
): { child: ChildProcess; results: Promise<Result[]> } {
  const { files, timeoutSeconds, kind } = job;
  const directory = mkdtempSync(join(tmpdir(), "flotilla-results-"));
  const resultsFile = join(directory, "results.jsonl");
  const logs = join(directory, "clusters.log"); // see tests/support/logs.ts

  const flags = ["--results", resultsFile, "--timeout", String(timeoutSeconds)];
  if (job.failFast) flags.push("--fail-fast");
  const args = [
    `--max-semi-space-size=${SEMI_SPACE_MB}`,
    "tools/test/run-files.ts",
    ...flags,
    "--",
    ...files,
  ];

  const isSimulation = kind === "simulation";
  const child = spawn(
    isSimulation ? "sh" : process.execPath,
    isSimulation ? [...LOWEST_PRIORITY, process.execPath, ...args] : args,
    {
      cwd: ROOT,
      env: { ...env, FLOTILLA_TEST_LOGS: logs },
      stdio: ["ignore", "pipe", "pipe"],
      detached: isSimulation,
    },
  );
  // Only root may lower the niceness, which would happen if this process already runs under `nice`.
  if (kind === "default" && child.pid && getPriority() < DEFAULT_NICENESS) {
    setPriority(child.pid, DEFAULT_NICENESS);
  }

  const output: Buffer[] = [];
  const onData = (data: Buffer) => (streamOutput ? process.stdout.write(data) : output.push(data));
  for (const stream of [child.stdout, child.stderr]) stream.on("data", onData);

  const finish = async () => {
    const closed = once(child, "close");
    await once(child, "exit");
    await Promise.race([closed, sleep(OUTPUT_TIMEOUT_MS)]);

    process.stdout.write(Buffer.concat(output));
    if (child.signalCode) {
      console.log(`✖ ${child.signalCode} terminated the process that ran ${files.join(", ")}`);
    }

    const results = readResults(resultsFile, files, child.exitCode === 0);
    if (existsSync(logs) && results.some(({ outcome }) => outcome === "failed")) {
      return [...results, { logs }];
    }
    rmSync(directory, { recursive: true });
    return results;
  };

  return { child, results: finish() };
}

/**
 * Returns a function that measures how many CPUs were idle, or ran only simulations, since its last
 * call.
 */
function idleMeter(simulationPids: () => number[]): () => number {
  const sample = () => ({
    idleMs: cpus().reduce((sum, { times }) => sum + times.idle, 0),
    simulationsMs: simulationPids().reduce((sum, pid) => sum + cpuTimeSeconds(pid) * 1000, 0),
    timeMs: performance.now(),
  });
  let previous = sample();
  return () => {
    const current = sample();
    // The sum drops when a simulation exits.
    const availableMs =
      current.idleMs -
      previous.idleMs +
      Math.max(0, current.simulationsMs - previous.simulationsMs);
    const idleCpus = availableMs / (current.timeMs - previous.timeMs);
    previous = current;
    return idleCpus;
  };
}

/**
 * Runs all jobs. Some tests are CPU-bound and others mostly wait, so additional processes start
 * while CPUs are idle.
 * @param jobs in the order in which they should start
 */
export async function runJobs(
  jobs: Job[],
  env: NodeJS.ProcessEnv,
  onFinished: (job: Job, results: Result[]) => void,
): Promise<void> {
  const pending = [...jobs];
  const running = new Map<Job, { child: ChildProcess; finished: Promise<void> }>();
  const count = (kind: Job["kind"]) =>
    [...running.keys()].filter((job) => job.kind === kind).length;
  const cpuCount = availableParallelism();
  const idleCpus = idleMeter(() =>
    [...running].flatMap(([{ kind }, { child }]) =>
      kind === "simulation" ? (child.pid ?? []) : [],
    ),
  );
  let interruption: NodeJS.Signals | undefined;
  const forwardSignal = (signal: NodeJS.Signals) => {
    console.log("\nInterrupted. Waiting for the tests to clean up.");
    interruption = signal;
    pending.length = 0;
    for (const { child } of running.values()) child.kill(signal);
  };
  const signals = ["SIGINT", "SIGTERM"] as const;
  for (const signal of signals) process.once(signal, forwardSignal);

  let isIdle = false;
  const isPending = (kind: Job["kind"]) => pending.some((job) => job.kind === kind);
  const canStart = ({ kind }: Job) => {
    // Clusters are the critical path, so they only wait for each other.
    if (kind === "cluster") return count("cluster") < MAX_CLUSTERS;
    if (kind === "simulation") {
      // Simulations are saved for the CPU time that the last clusters leave idle.
      const isTooEarly = isPending("cluster") && isPending("default");
      return !isTooEarly && count("simulation") < cpuCount;
    }
    if (kind === "browser" && (isPending("cluster") || count("cluster") > 0)) {
      if (isPending("default") || count("browser") > 0) return false;
    }

    const foreground = running.size - count("simulation");
    return foreground < cpuCount || (isIdle && foreground < cpuCount * MAX_PROCESSES_PER_CPU);
  };
  while (pending.length > 0 || running.size > 0) {
    const job = pending.find(canStart);
    if (job) {
      pending.splice(pending.indexOf(job), 1);
      if (job.kind !== "simulation") isIdle = false;
      const { child, results } = start(job, env, jobs.length === 1);
      const finished = results.then((jobResults) => {
        running.delete(job);
        onFinished(job, jobResults);
      });
      running.set(job, { child, finished });
    } else {
      const intervalElapsed = await Promise.race([
        sleep(POLL_INTERVAL_MS, true),
        ...[...running.values()].map(({ finished }) => finished),
      ]);
      if (intervalElapsed) isIdle = idleCpus() > MIN_IDLE_CPUS;
    }
  }
  for (const signal of signals) process.off(signal, forwardSignal);
  if (interruption) process.exit(128 + constants.signals[interruption]);
}
