import assert from "node:assert/strict";
import { test } from "node:test";
import { validateHistory } from "@flotilla/checkers";
import { measure, measureRequests, type Observations } from "./metrics.ts";
import { firstGood, longestGap, recovery, type Sample } from "./samples.ts";
import { evaluateRun, overall, type RunResult } from "./verdict.ts";

/** Samples that end every 100 ms. They fail between `from` and `to`. */
const samples = (from: number, to: number, end = 5000): Sample[] =>
  Array.from({ length: end / 100 }, (_, i) => (i + 1) * 100).map((endMs) => {
    return {
      startMs: endMs - 50,
      endMs,
      error: endMs > from && endMs <= to ? "refused" : undefined,
    };
  });

const observed: Observations = {
  steadyMs: 0,
  injectedMs: 1000,
  endMs: 5000,
  series: [
    { name: "writes", kind: "write", samples: samples(1000, 1800) },
    { name: "nodes", kind: "probe", samples: samples(2000, 3000) },
  ],
  oldestMs: undefined,
  elections: [{ component: "etcd", hitMs: 1000, electedMs: 1230 }],
  rescheduledMs: undefined,
  detectedMs: undefined,
  unlistedMs: undefined,
  waitedMs: {},
};

test("metrics are measured from the time of injection", () => {
  assert.deepEqual(measure(observed), { election: 230, firstWrite: 900, recovery: 2100 });
  assert.deepEqual(measureRequests(observed, {}).metrics, { longestGap: 900, failedRequests: 8 });
});

test("what never happened is infinite, and what doesn't apply is missing", () => {
  const never = measure({
    ...observed,
    elections: [{ component: "etcd", hitMs: 1000, electedMs: "never" }],
    rescheduledMs: "never",
  });
  assert.equal(never.election, Number.POSITIVE_INFINITY);
  assert.equal(never.rescheduling, Number.POSITIVE_INFINITY);
  assert.equal(recovery(samples(4000, 9999), 1000), undefined);
  assert.equal(measure({ ...observed, elections: [] }).election, undefined);
});

test("a gap also counts if it lasts until the end", () => {
  assert.equal(longestGap(samples(3000, 9999), 1000, 5000), 2000);
});

/**
 * Requests of one client after another. Each letter is one that takes 100 ms: + succeeds, - fails;
 * 5 is one that takes 500 ms.
 */
function requests(text: string): Sample[] {
  let endMs = 0;
  return [...text].map((letter) => {
    const startMs = endMs;
    endMs += letter === "5" ? 500 : 100;
    return { startMs, endMs, error: letter === "-" ? "refused" : undefined };
  });
}

test("the first good request is the one after the outage, also if others succeeded before the fault had its effect", () => {
  const first = (before: string, after: string) =>
    firstGood(requests(before + after), before.length * 100);
  assert.equal(first("+++", "---++"), 400);
  assert.equal(first("+++", "++---++"), 600);
  assert.equal(first("+++", "-+++----++-+"), 900, "the longest outage counts");
  assert.equal(first("+++", "+++++"), 0, "there was no outage");
  assert.equal(first("+++", "5+++"), 500, "a request that had to wait is an outage, too");
  assert.equal(first("+++", "+-+---"), undefined, "the outage never ended");
  assert.equal(first("+++", ""), undefined);
});

test("a request that was in flight at injection may be the delayed one", () => {
  assert.equal(firstGood(requests("+++5+"), 350), 550);
});

const run: RunResult = {
  seed: 1,
  metrics: { ...measure(observed), ...measureRequests(observed, {}).metrics },
  impacts: [{ what: "etcd-cp1", effect: "killed", tookEffect: true, delayMs: 90 }],
  lostWrites: [],
  problems: [],
  waitedMs: {},
  stuck: [],
  histories: [],
  workloads: [],
  aborted: undefined,
  load: { cores: 2, perCore: 0.5, peakPerCore: 6, lateMs: 12, isBusy: false },
};
const expect = { recovery: "1m" };

test("a run passes if it meets every limit", () => {
  assert.deepEqual(evaluateRun(run, { ...expect, election: "1s", failedRequests: 8 }), {
    verdict: "passed",
    reasons: [],
  });
});

test("a run fails if it exceeds a limit or loses an acknowledged write", () => {
  assert.deepEqual(evaluateRun(run, { ...expect, election: "200ms" }).reasons, [
    "leader elected: 230 ms, and the limit is 200 ms",
  ]);
  assert.equal(evaluateRun({ ...run, lostWrites: ["x"] }, expect).verdict, "failed");
});

test("the eviction rate must be neither too high nor too low", () => {
  const reasonsAt = (evictionRate: number) =>
    evaluateRun(
      { ...run, metrics: { ...run.metrics, evictionRate } },
      { ...expect, evictionRate: { min: 0.07, max: 0.105 } },
    ).reasons;
  assert.deepEqual([0.095, 9.87, 0].map(reasonsAt), [
    [],
    ["node eviction rate: 9.87/s, and the limit is 0.105/s"],
    ["node eviction rate: 0/s, and the minimum is 0.07/s"],
  ]);
});

test("a run fails if etcd is not linearizable, regardless of its metrics", () => {
  const history = { name: "etcd", operations: 9, events: 4, violations: [], watches: [] };
  assert.equal(
    evaluateRun(
      { ...run, histories: [history] },
      { ...expect, linearizable: true, watches: "complete" },
    ).verdict,
    "passed",
  );

  const stale = {
    ...history,
    violations: ["x: no order of the 3 operations explains the responses\nmore"],
  };
  assert.deepEqual(evaluateRun({ ...run, histories: [stale] }, expect).reasons, [
    "etcd is not linearizable: x: no order of the 3 operations explains the responses",
  ]);

  assert.equal(
    evaluateRun(
      { ...run, histories: [{ ...history, watches: ["watch 1: put x at 3 was never delivered"] }] },
      expect,
    ).verdict,
    "failed",
  );
  assert.equal(
    evaluateRun({ ...run, histories: [{ ...history, undecided: "given up" }] }, expect).verdict,
    "inconclusive",
  );
  assert.equal(evaluateRun(run, { ...expect, watches: "complete" }).verdict, "inconclusive");
});

test("a watch that skips an event fails the run, and a complete one passes", () => {
  const watch = (name: string, revisions: number[]) => ({
    name,
    key: "a",
    end: "z",
    start: 2,
    until: 4,
    responses: revisions.map((mod) => ({
      revision: mod,
      events: [{ type: "put" as const, key: "k", value: `v${mod}`, mod }],
    })),
  });

  const writes = [2, 3, 4].map((revision) => ({
    client: "c1",
    call: revision,
    return: revision + 0.5,
    input: { kind: "put" as const, key: "k", value: `v${revision}` },
    output: { kind: "put" as const, revision },
  }));

  const getVerdict = (revisions: number[]) => {
    const history = {
      name: "etcd",
      ...validateHistory(writes, [watch("watch 1", [2, 3, 4]), watch("watch 2", revisions)]),
    };
    return evaluateRun({ ...run, histories: [history] }, { ...expect, watches: "complete" })
      .verdict;
  };
  assert.deepEqual([getVerdict([2, 3, 4]), getVerdict([2, 4])], ["passed", "failed"]);
});

test("on a busy host, slowness is inconclusive, but incorrect data still fails", () => {
  const busy = {
    ...run,
    load: { cores: 2, perCore: 12, peakPerCore: 20, lateMs: 480, isBusy: true },
  };
  const limits = { ...expect, election: "200ms" };
  assert.deepEqual(evaluateRun(busy, limits), {
    verdict: "inconclusive",
    reasons: [
      "the host was busy: on each of its 2 cores, 12 processes were runnable (peak 20), and timers fired up to 480 ms late",
      "leader elected: 230 ms, and the limit is 200 ms",
    ],
  });
  assert.equal(evaluateRun(busy, expect).verdict, "passed");
  assert.equal(evaluateRun({ ...busy, lostWrites: ["x"] }, limits).verdict, "failed");
  assert.equal(
    evaluateRun({ ...busy, aborted: "the steady state was not reached before the fault" }, limits)
      .verdict,
    "inconclusive",
  );
  assert.equal(evaluateRun({ ...busy, aborted: "interrupted" }, limits).verdict, "aborted");
});

test("a limit that pods have exceeded names them", () => {
  const stuck = {
    ...run,
    metrics: { rescheduling: Number.POSITIVE_INFINITY },
    stuck: ["web-2 (Pending)"],
  };
  assert.deepEqual(evaluateRun(stuck, { ...expect, rescheduling: "1m" }).reasons, [
    "pods replaced: never, and the limit is 60.0 s (web-2 (Pending))",
  ]);
});

test("a run is inconclusive if the fault had no effect, or a limit has no measurement", () => {
  assert.equal(
    evaluateRun(
      {
        ...run,
        impacts: [{ what: "cp1", effect: "0 packets lost", tookEffect: false, delayMs: 90 }],
      },
      expect,
    ).verdict,
    "inconclusive",
  );
  assert.match(evaluateRun(run, { ...expect, rescheduling: "1m" }).reasons[0]!, /"rescheduling"/);
});

test("the worst run determines the verdict", () => {
  const each = (verdict: "passed" | "failed" | "aborted") => ({
    verdict,
    reasons: verdict === "passed" ? [] : [verdict],
  });
  assert.deepEqual(overall([each("passed"), each("failed"), each("failed")]), {
    verdict: "failed",
    reasons: ["failed"],
  });
  assert.equal(overall([each("failed"), each("aborted")]).verdict, "aborted");
});
