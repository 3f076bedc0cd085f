// Results of tests. `report` writes each of them as one line of JSON while the tests run. tools/test.mjs reads these lines in the end,
// and prints the text of `summary`.
import { existsSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** So many of the test files that use the processors most are named, because they decide how long the whole run takes. */
const NAMED = 15;
/** Programs that tests kill in the end need a moment until their processor time is known. */
const ENDING_MS = 100;
/** The kinds of tests whose processor time is added up. A file belongs to the first that fits. */
const KINDS = [
  ["simulations", /(^|\/)simulation\//],
  ["integration tests, with the servers that they start", /\/integration\//],
  ["tests of clusters, with kubectl and other commands", /^tests\/(e2e|packaging)\//],
  ["other tests", /^/],
];

/** If a group has failed for one of these reasons, its tests alone don't explain it. */
const OWN_FAILURES = ["hookFailed", "testCodeFailure", "testTimeoutFailure"];

/** The last line of a process that has run all of its tests. */
export const COMPLETE = `{"complete":true}\n`;

/**
 * Returns how much processor time a process has used, with all programs that it has started and that have ended.
 * @param pid by default this process; one that has ended has used nothing
 */
export function usedTime_s(pid = "self") {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1).split(" ");
    return fields.slice(11, 15).reduce((sum, hundredths) => sum + Number(hundredths), 0) / 100; // see proc_pid_stat(5)
  } catch {
    return 0;
  }
}

/** How much processor time this process had used when each test file began. Files run one after another. */
const beginnings_s = new Map();
/** Notes that the tests of a file begin, see test-files.mjs. */
export const begins = (file) => void beginnings_s.set(file, usedTime_s());

/** Turns the events of Node's test runner into lines of JSON. Each test file is a group (nesting 0), whose name is the path of the file. */
export default async function* report(source) {
  let file;
  for await (const { type, data } of source) {
    if (type === "test:dequeue" && data.nesting === 0) file = data.name;
    else if (type === "test:dequeue" && data.nesting === 1) yield lineOf({ file, began: data.name });
    else if (type === "test:pass" || type === "test:fail") yield lineOf({ file, ...ended(type, data) });
  }
  await sleep(ENDING_MS);
  let end_s = usedTime_s();
  for (const [each, began_s] of [...beginnings_s].toReversed()) {
    yield lineOf({ file: each, used_s: end_s - began_s });
    end_s = began_s;
  }
  yield lineOf({ file, load_s: end_s }); // before the first test, the process has loaded all sources
}

const lineOf = (result) => `${JSON.stringify(result)}\n`;

function ended(type, { file: place, name, nesting, skip, details }) {
  const top = nesting === 0 ? { took_ms: details.duration_ms } : nesting === 1 && { ended: name };
  // A group only counts if it was skipped as a whole, because its tests are not reported then, or if it could not be loaded or prepared.
  const counts = details.type !== "suite" || skip !== undefined || OWN_FAILURES.includes(details.error?.failureType);
  if (!counts) return top || {};
  const outcome = skip !== undefined ? "skipped" : type === "test:pass" ? "passed" : "failed";
  const reason = typeof skip === "string" ? skip : name;
  // The runner wraps what the test has thrown.
  const error = outcome === "failed" ? (details.error?.cause ?? details.error) : undefined;
  // A test may be defined in another file than the one that was run.
  return { outcome, reason, ...(nesting > 0 && { file: place }), ...top, error: error && String(error.message ?? error) };
}

/**
 * Returns the results that a process has written to a file. If it ended too early, or failed without a failed test, that counts as one.
 * @param files the test files of this process
 * @param passed whether it ended with exit code 0
 */
export function readResults(path, files, passed) {
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n").filter(Boolean) : [];
  const results = lines.map((line) => JSON.parse(line));
  const isComplete = results.at(-1)?.complete === true;
  if (isComplete && (passed || results.some(({ outcome }) => outcome === "failed"))) return results;
  const { began, ended, file = files[0] } = results.findLast((result) => result.began ?? result.ended) ?? {};
  const when = began ? `during "${began}"` : `after "${ended ?? "its start"}"`;
  const reason = isComplete ? "an error outside of all tests" : `the process ended ${when}, before all tests had run`;
  return [...results, { outcome: "failed", reason, file, error: `it ran ${files.join(" ")}` }];
}

/**
 * Returns the files that use the processors most, the errors of the failed tests and where their clusters' logs are, how many tests were
 * skipped for each reason, and how many passed, failed and were skipped in total.
 */
export function summary(results) {
  const count = (outcome) => results.filter((result) => result.outcome === outcome).length;
  const reasons = new Map();
  for (const { outcome, reason } of results) if (outcome === "skipped") reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
  const skipped = [...reasons].map(([reason, times]) => `skipped ${times}: ${reason}`);
  const total = `${count("passed")} passed, ${count("failed")} failed, ${count("skipped")} skipped`;
  const kept = results.flatMap(({ logs }) => (logs ? [`the logs of a cluster whose tests have failed are in ${logs}`] : []));
  return [...busiest(results), ...failures(results), ...kept, ...skipped, total].join("\n");
}

/**
 * Says what the processors were busy with, by kind.
 * @param busy_s for how long they were busy in total
 */
export function processorTime(results, busy_s) {
  const sums = new Map([["loading sources", 0], ...KINDS.map(([kind]) => [kind, 0])]);
  const add = (kind, used_s) => sums.set(kind, sums.get(kind) + used_s);
  for (const { file = "", load_s = 0, used_s = 0 } of results) {
    add("loading sources", load_s);
    add(KINDS.find(([, fits]) => fits.test(relative(process.cwd(), file)))[0], used_s);
  }
  const known_s = [...sums.values()].reduce((sum, used_s) => sum + used_s, 0);
  sums.set("clusters, containers and all other programs", Math.max(0, busy_s - known_s));
  return [...sums].map(([kind, used_s]) => `${used_s.toFixed(0).padStart(6)} s ${kind}`).join("\n");
}

function busiest(results) {
  const files = new Map();
  for (const { file, took_ms = 0, used_s = 0 } of results) {
    const sum = files.get(file) ?? { took_ms: 0, used_s: 0 };
    files.set(file, { took_ms: sum.took_ms + took_ms, used_s: sum.used_s + used_s });
  }
  const sorted = [...files].filter(([, { took_ms }]) => took_ms > 0).sort(([, a], [, b]) => b.used_s - a.used_s);
  return sorted
    .slice(0, NAMED)
    .map(
      ([file, { took_ms, used_s }]) =>
        `${used_s.toFixed(0)} s of processor time for ${relative(process.cwd(), file)}, which took ${(took_ms / 1000).toFixed(0)} s`,
    );
}

const failures = (results) =>
  results
    .filter(({ outcome, file }) => outcome === "failed" && file)
    .map(({ reason, file, error }) => `failed: ${reason}\n  in ${relative(process.cwd(), file)}: ${error?.replaceAll("\n", "\n  ")}`);
