// Test results. In each test process, `jsonReporter` writes them as lines of JSON. The parent reads
// them with `readResults`.
import { existsSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import type { TestEvent } from "node:test/reporters";
import { setTimeout as sleep } from "node:timers/promises";

/** One line of a results file. Each kind of event sets only some of the fields. */
export interface Result {
  /** The test file. For the outcome of a test, the file that defines it. */
  file?: string;
  /** The name of a top-level test that has started. */
  started?: string;
  /** The name of a top-level test that has finished. */
  finished?: string;
  outcome?: "passed" | "failed" | "skipped";
  /** The name of the test, or why it was skipped. */
  reason?: string;
  error?: string;
  /** Whether the file was skipped without being loaded. */
  isWholeFile?: true;
  /** The wall time of the whole file. */
  durationMs?: number;
  /** The CPU time of the file's tests, including their child processes. */
  cpuSeconds?: number;
  /** The CPU time that the process used before its first test. */
  loadCpuSeconds?: number;
  /** The path of a cluster's logs, which are kept if a test has failed. */
  logs?: string;
  complete?: true;
}

/**
 * The summary lists this many of the test files that use the most CPU, because they determine how
 * long the run takes.
 */
const TOP_FILES = 15;
/**
 * The CPU time of a child process is only known once it has been reaped, shortly after a test kills
 * it.
 */
const REAP_DELAY_MS = 100;
/**
 * CPU time is summed by category. A file belongs to the first that matches, or else to "other
 * tests".
 */
const CATEGORIES: [string, RegExp][] = [
  ["simulations", /(^|\/)simulation\//],
  ["integration tests, including their servers", /\/integration\//],
  ["cluster tests, including kubectl and other commands", /^tests\/(e2e|packaging)\//],
];

/**
 * If a suite fails for one of these reasons, the failure is its own rather than that of one of its
 * tests.
 */
const SUITE_FAILURES: unknown[] = ["hookFailed", "testCodeFailure", "testTimeoutFailure"];

/** The last line from a process that has run all of its tests. */
export const COMPLETE = `{"complete":true}\n`;

/**
 * Returns the CPU time of a process and its reaped children, or 0 if the process has exited or
 * there is no /proc.
 */
export function cpuTimeSeconds(pid: number | "self" = "self"): number {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fields = stat.slice(stat.lastIndexOf(") ") + 2).split(" ");
    // see proc_pid_stat(5)
    return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / 100;
  } catch {
    return 0;
  }
}

/** The CPU time of this process at the start of each test file. Files run sequentially. */
const cpuAtStartSeconds = new Map<string, number>();

/** Records that the tests of a file are starting. */
export function recordStart(file: string): void {
  cpuAtStartSeconds.set(file, cpuTimeSeconds());
}

const toLine = (result: Result) => `${JSON.stringify(result)}\n`;

/**
 * Converts the events of Node's test runner to lines of JSON. Each test file is a suite at nesting
 * level 0, named by its path.
 */
export async function* jsonReporter(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  let file: string | undefined;
  for await (const event of events) {
    if (event.type === "test:dequeue" && event.data.nesting === 0) {
      file = event.data.name;
    } else if (event.type === "test:dequeue" && event.data.nesting === 1) {
      yield toLine({ file, started: event.data.name });
    } else if (event.type === "test:pass" || event.type === "test:fail") {
      yield toLine({ file, ...toResult(event) });
    }
  }
  await sleep(REAP_DELAY_MS);
  let endSeconds = cpuTimeSeconds();
  for (const [each, startSeconds] of [...cpuAtStartSeconds].toReversed()) {
    yield toLine({ file: each, cpuSeconds: endSeconds - startSeconds });
    endSeconds = startSeconds;
  }
  yield toLine({ file, loadCpuSeconds: endSeconds });
}

function toResult(event: Extract<TestEvent, { type: "test:pass" | "test:fail" }>): Result {
  const { file, name, nesting, skip, details } = event.data;
  const failure = event.type === "test:fail" ? event.data.details.error : undefined;
  const result: Result = {};
  if (nesting === 0) result.durationMs = details.duration_ms;
  if (nesting === 1) result.finished = name;
  // A suite only counts if it was skipped as a whole, because its tests aren't reported then, or if
  // loading it or a hook failed.
  const isOwnFailure =
    failure !== undefined &&
    "failureType" in failure &&
    SUITE_FAILURES.includes(failure.failureType);
  if (details.type === "suite" && skip === undefined && !isOwnFailure) return result;

  result.outcome =
    skip !== undefined ? "skipped" : event.type === "test:pass" ? "passed" : "failed";
  result.reason = typeof skip === "string" ? skip : name;
  // A test may be defined in a different file than the one that was run.
  if (nesting > 0) result.file = file;
  // The runner wraps what the test has thrown.
  const thrown = failure?.cause ?? failure;
  if (result.outcome === "failed" && thrown) {
    result.error = String((thrown as Partial<Error>).message ?? thrown);
  }
  return result;
}

/**
 * Reads the results of a test process. If it exited early, or failed without a failed test, that
 * counts as a failed test.
 * @param files the test files of the process
 * @param exitedCleanly whether its exit code was 0
 */
export function readResults(path: string, files: string[], exitedCleanly: boolean): Result[] {
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n").filter(Boolean) : [];
  const results = lines.map((line): Result => JSON.parse(line));
  const isComplete = results.at(-1)?.complete === true;
  if (isComplete && (exitedCleanly || results.some(({ outcome }) => outcome === "failed"))) {
    return results;
  }
  const {
    started,
    finished,
    file = files[0],
  } = results.findLast((result) => result.started ?? result.finished) ?? {};
  const when = started ? `during "${started}"` : `after "${finished ?? "its start"}"`;
  const reason = isComplete
    ? "an error outside of any test"
    : `the process exited ${when}, before all tests had run`;
  return [...results, { outcome: "failed", reason, file, error: `it ran ${files.join(" ")}` }];
}

/**
 * Lists the files that use the most CPU, the failures and their cluster logs, the skipped tests by
 * reason, and the totals.
 * @param explain adds advice to the reason of a result
 */
export function summary(results: Result[], explain: (reason: string) => string): string {
  const withOutcome = (outcome: Result["outcome"]) =>
    results.filter((result) => result.outcome === outcome);
  const failed = withOutcome("failed");
  const skipped = withOutcome("skipped");
  return [
    ...mostExpensiveFiles(results),
    ...failed.flatMap(({ reason = "", file, error }) =>
      file
        ? [
            `failed: ${explain(reason)}\n  in ${relative(process.cwd(), file)}: ${error?.replaceAll("\n", "\n  ")}`,
          ]
        : [],
    ),
    ...results.flatMap(({ logs }) =>
      logs ? [`the cluster logs of a failed test are in ${logs}`] : [],
    ),
    ...[...Map.groupBy(skipped, ({ reason = "" }) => reason)].flatMap(([reason, group]) => [
      `skipped ${group.length}: ${explain(reason)}`,
      ...group.filter(({ isWholeFile }) => isWholeFile).map(({ file }) => `  all of ${file}`),
    ]),
    `${withOutcome("passed").length} passed, ${failed.length} failed, ${skipped.length} skipped`,
  ].join("\n");
}

/**
 * Breaks down CPU time by category, one per line.
 * @param totalSeconds the CPU time of the whole host during the run
 */
export function cpuBreakdown(results: Result[], totalSeconds: number): string {
  const categories = ["loading modules", ...CATEGORIES.map(([name]) => name), "other tests"];
  const sums = new Map(categories.map((name) => [name, 0]));
  const add = (category: string, cpuSeconds: number) =>
    sums.set(category, (sums.get(category) ?? 0) + cpuSeconds);
  for (const { file = "", loadCpuSeconds = 0, cpuSeconds = 0 } of results) {
    add("loading modules", loadCpuSeconds);
    add(
      CATEGORIES.find(([, pattern]) => pattern.test(relative(process.cwd(), file)))?.[0] ??
        "other tests",
      cpuSeconds,
    );
  }
  const attributedSeconds = [...sums.values()].reduce((sum, cpuSeconds) => sum + cpuSeconds, 0);
  sums.set(
    "clusters, containers and all other processes",
    Math.max(0, totalSeconds - attributedSeconds),
  );
  return [...sums]
    .map(([category, cpuSeconds]) => `${cpuSeconds.toFixed(0).padStart(6)} s ${category}`)
    .join("\n");
}

function mostExpensiveFiles(results: Result[]): string[] {
  const files = new Map<string, { durationMs: number; cpuSeconds: number }>();
  for (const { file = "", durationMs = 0, cpuSeconds = 0 } of results) {
    const sum = files.get(file) ?? { durationMs: 0, cpuSeconds: 0 };
    files.set(file, {
      durationMs: sum.durationMs + durationMs,
      cpuSeconds: sum.cpuSeconds + cpuSeconds,
    });
  }
  return [...files]
    .filter(([, { durationMs }]) => durationMs > 0)
    .sort(([, a], [, b]) => b.cpuSeconds - a.cpuSeconds)
    .slice(0, TOP_FILES)
    .map(
      ([file, { durationMs, cpuSeconds }]) =>
        `${cpuSeconds.toFixed(0)} s of CPU time for ${relative(process.cwd(), file)}, which took ${(durationMs / 1000).toFixed(0)} s`,
    );
}
