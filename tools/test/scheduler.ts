// Runs test files in processes, side by side, so that no processor is ever idle while tests are left.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, cpus, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { NODE, ROOT } from "./prepare.mjs";
import { readResults, usedTime_s } from "./results.mjs";

/** So many processes run at most for each processor, because each needs memory. */
export const PER_PROCESSOR = 4;
/** So many of them have a cluster at most. Two clusters at once slow each other down so much that tests see time-outs. */
const CLUSTERS = 1;
const LOOK_MS = 400;
/** While less than this is left of a processor, no further process starts. */
const IDLE_MIN = 0.5;
/** A program that a test has left behind may keep the output open. It is waited for only this long. */
const LAST_OUTPUT_MS = 5_000;

/**
 * Starts a program that only gets the processor time that nobody else wants. Linux weighs sessions against each other, and processes
 * inside of their session (see autogroups in sched(7)). So the program needs a session of its own.
 */
const LAST = ["sh", "-c", 'echo 19 2>/dev/null >/proc/self/autogroup; exec nice -n 19 "$@"', "sh"];

/**
 * The niceness of tests without a cluster. Tests with a cluster run one after another, so they decide when everything has ended, and a
 * cluster uses the processors as long as its tests last. So their commands go first.
 */
const BEHIND_CLUSTERS = 5;

/**
 * Tests create much that is soon forgotten, above all simulations. With a young generation of this size, V8 copies less of it, which saves
 * simulations a seventh of their processor time.
 */
const YOUNG_MB = 32;

/** Starts the tests of a job. Returns the process, and a promise of the results. */
function start({ files, limit_s, hasCluster = false, computes = false }, env, isOnly) {
  const folder = mkdtempSync(join(tmpdir(), "flotilla-results-"));
  const path = join(folder, "results.jsonl");
  const options = ["--results", path, "--limit", String(limit_s)];
  const command = [NODE, `--max-semi-space-size=${YOUNG_MB}`, "tools/run-tests.mjs", ...options, "--", ...files];
  if (computes) command.unshift(...LAST);
  const logs = join(folder, "clusters.log"); // see tests/support/logs.ts
  const child = spawn(command[0], command.slice(1), {
    cwd: ROOT,
    env: { ...env, FLOTILLA_TEST_LOGS: logs },
    stdio: ["ignore", "pipe", "pipe"],
    detached: computes,
  });
  if (!hasCluster && !computes && child.pid) setPriority(child.pid, BEHIND_CLUSTERS);
  const output = [];
  // The output of several processes would be mixed, so it is printed when they end.
  const print = isOnly ? (data) => process.stdout.write(data) : (data) => output.push(data);
  for (const stream of [child.stdout, child.stderr]) stream.on("data", print);
  const finish = async () => {
    const closed = once(child, "close");
    const [, signal] = await once(child, "exit");
    await Promise.race([closed, sleep(LAST_OUTPUT_MS)]);
    process.stdout.write(Buffer.concat(output));
    if (signal) console.log(`✖ ${signal} has ended the process with ${files.join(", ")}`);
    const results = readResults(path, files, child.exitCode === 0);
    if (existsSync(logs) && results.some(({ outcome }) => outcome === "failed")) return [...results, { logs }];
    rmSync(folder, { recursive: true });
    return results;
  };
  return { child, done: finish() };
}

/**
 * Says how many processors have had nothing to do since the last call, or only simulations.
 * @param computing the processes of simulations
 */
function idleMeter(computing) {
  const read = () => ({
    idle_ms: cpus().reduce((sum, { times }) => sum + times.idle, 0),
    computed_ms: computing().reduce((sum, pid) => sum + usedTime_s(pid) * 1000, 0),
    at: performance.now(),
  });
  let last = read();
  return () => {
    const now = read();
    // What a process had used is missing once it has ended.
    const free_ms = now.idle_ms - last.idle_ms + Math.max(0, now.computed_ms - last.computed_ms);
    const share = free_ms / (now.at - last.at);
    last = now;
    return share;
  };
}

/**
 * Runs the tests of all jobs. Some tests compute and others wait for programs and time-outs, so further processes start while processors
 * are idle.
 * @param jobs in the order in which they should start. Each has
 * - `files`: the test files, which run in one process
 * - `limit_s`: how long a test may take
 * - `hasCluster`: whether it starts a cluster
 * - `computes`: whether it only needs the processor time that nobody else wants, however late that is
 * @param ended called with each job and its results
 */
export async function runJobs(jobs, env, ended) {
  const waiting = [...jobs];
  const running = new Map();
  const count = (is) => [...running.keys()].filter(is).length;
  const usual = availableParallelism();
  const idle = idleMeter(() => [...running].flatMap(([{ computes }, { child }]) => (computes ? [child.pid] : [])));
  const stop = (signal) => {
    for (const { child } of running.values()) child.kill(signal);
    process.kill(process.pid, signal);
  };
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, stop);

  let isIdle = false;
  const mayStart = ({ computes, hasCluster }) => {
    if (computes) return count((job) => job.computes) < usual;
    if (hasCluster && count((job) => job.hasCluster) >= CLUSTERS) return false;
    const others = count((job) => !job.computes);
    return others < usual || (isIdle && others < usual * PER_PROCESSOR);
  };
  while (waiting.length > 0 || running.size > 0) {
    const next = waiting.find(mayStart);
    if (next) {
      waiting.splice(waiting.indexOf(next), 1);
      isIdle &&= next.computes === true;
      const { child, done } = start(next, env, jobs.length === 1);
      const hasEnded = done.then((results) => {
        running.delete(next);
        ended(next, results);
      });
      running.set(next, { child, hasEnded });
    } else {
      const hasWaited = await Promise.race([sleep(LOOK_MS, true), ...[...running.values()].map(({ hasEnded }) => hasEnded)]);
      if (hasWaited) isIdle = idle() > IDLE_MIN;
    }
  }
  for (const signal of ["SIGINT", "SIGTERM"]) process.off(signal, stop);
}
