import assert from "node:assert/strict";
import { test } from "node:test";
import type { Outcome } from "../run/run-all.ts";
import { toHtml } from "./html.ts";
import { toJson, toJUnit } from "./machine-readable.ts";
import { milestones } from "./milestones.ts";
import { summary } from "./text.ts";
import { bucketsOf } from "./timeline.ts";

const samples = [100, 200, 300].map((end_ms) => ({ start_ms: end_ms - 10, end_ms, error: end_ms === 200 ? "refused" : undefined }));
const shortest = {
  operations: [
    { client: "c1", call_ms: 1, return_ms: 2, text: "put x=1 -> done", stuck: false },
    { client: "c2", call_ms: 3, return_ms: 4, text: "get x -> nothing", stuck: true },
  ],
};

const outcome = {
  verdict: "failed",
  failoverShortcuts: ["early-election", "endpoint-retry"],
  reasons: ["etcd is not linearizable: x: no order of the 2 operations explains the responses"],
  experiment: { metadata: { name: "x" }, spec: { description: "<b>bold</b>", expect: { recovery: "2m", election: "1s" } } },
  runs: [
    {
      seed: 7,
      metrics: { election: 250, recovery: Number.POSITIVE_INFINITY, failedRequests: 1 },
      proofs: [{ what: "etcd-cp1", effect: "killed etcd-cp1 (pid 5)", tookEffect: true, delay_ms: 90 }],
      lostWrites: [],
      findings: [],
      stuck: [],
      workloads: [],
      load: { cores: 2, perCore: 0.5, peakPerCore: 3, late_ms: 4, isBusy: false },
      histories: [{ name: "etcd", operations: 2, events: 1, violations: ["x: no order\nmore"], watches: [], shortest }],
      aborted: undefined,
      events: [{ at_ms: 150, text: "killed etcd-cp1 (pid 5)", mark: true }],
      roles: [],
      observations: { injected_ms: 150, end_ms: 400, series: [{ name: "writes", kind: "write", samples }], elections: [] },
    },
  ],
} as unknown as Outcome;

test("every format names the failover shortcuts that were on", () => {
  for (const report of [summary(outcome), toHtml(outcome, "", ""), toJUnit(outcome)])
    assert.match(report, /early-election, endpoint-retry/);
  assert.deepEqual(JSON.parse(toJson(outcome, "")).failoverShortcuts, ["early-election", "endpoint-retry"]);
  assert.match(summary({ ...outcome, failoverShortcuts: [] }), /^ {2}Failover shortcuts: none$/m);
});

test("the page is self-contained, escapes text, and draws linearizability violations", () => {
  const html = toHtml(outcome, "flotilla chaos run x.yaml --seed 7", "2026-01-01T00:00:00Z");
  assert.doesNotMatch(html, /https?:|src=|@import|<b>bold/);
  assert.match(html, /FAILED/);
  assert.match(html, /class="row stuck"><span>c2<\/span>.*get x -&gt; nothing/);
  assert.match(html, /steady state restored<b>never<\/b>/);
  assert.match(html, /writes: 2 succeeded, 1 failed/);
});

test("the chart has the limits, and no dot for what never happened", () => {
  const chart = milestones([
    { name: "recovery", values: [[Number.POSITIVE_INFINITY]], limit: 60_000, note: "never" },
    { name: "election", values: [[250]], limit: 1000, note: "250 ms" },
  ]);
  const [recovery = "", election = ""] = chart.split('<div class="row">').slice(1);
  assert.match(recovery, /<s .*limit 60\.0 s.*never/);
  assert.doesNotMatch(recovery, /<i|<u/);
  assert.match(election, /<s .*<i .*<u /);
});

test("successes and failures are counted for each tenth of a second", () => {
  assert.deepEqual(
    bucketsOf(samples, 50, 450, 100).map(({ successes, failures }) => [successes, failures]),
    [
      [1, 0],
      [0, 1],
      [1, 0],
      [0, 0],
    ],
  );
});
