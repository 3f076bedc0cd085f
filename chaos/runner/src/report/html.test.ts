import assert from "node:assert/strict";
import { test } from "node:test";
import { readExperiment } from "@flotilla/chaos-experiment";
import type { Outcome } from "../run/run-all.ts";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";
import { toHtml } from "./html.ts";
import { LiveReport } from "./live.ts";
import { toJson, toJUnit } from "./machine-readable.ts";
import { toMarkdown } from "./markdown.ts";
import { milestones } from "./milestones.ts";
import { strip, TimeAxis } from "./shapes.ts";
import { summary } from "./text.ts";

const samples = [100, 200, 300].map((endMs) => ({
  startMs: endMs - 10,
  endMs,
  error: endMs === 200 ? "refused" : undefined,
}));
const shortest = {
  operations: [
    { client: "c1", callMs: 1, returnMs: 2, text: "put x=1 -> done", stuck: false },
    { client: "c2", callMs: 3, returnMs: 4, text: "get x -> nothing", stuck: true },
  ],
};

const outcome = {
  verdict: "failed",
  nodes: [],
  proxyMode: "nftables",
  distribution: "upstream Kubernetes 1.34.3",
  failoverShortcuts: ["early-election", "endpoint-retry"],
  flags: [],
  reasons: ["etcd is not linearizable: x: no order of the 2 operations explains the responses"],
  experiment: {
    metadata: { name: "x" },
    spec: { description: "<b>bold</b>", expect: { recovery: "2m", election: "1s" } },
  },
  runs: [
    {
      seed: 7,
      metrics: { election: 250, recovery: Number.POSITIVE_INFINITY, failedRequests: 1 },
      impacts: [
        { what: "etcd-cp1", effect: "killed etcd-cp1 (pid 5)", tookEffect: true, delayMs: 90 },
      ],
      lostWrites: [],
      problems: [],
      stuck: [],
      workloads: [],
      load: { cores: 2, perCore: 0.5, peakPerCore: 3, lateMs: 4, isBusy: false },
      histories: [
        {
          name: "etcd",
          operations: 2,
          events: 1,
          violations: ["x: no order\nmore"],
          watches: [],
          shortest,
        },
      ],
      aborted: undefined,
      events: [{ atMs: 150, text: "killed etcd-cp1 (pid 5)", mark: true }],
      roles: [],
      faults: [],
      waitedMs: {},
      logs: { entries: [], total: 0, gaps: [], images: [] },
      redact: (text: string) => text,
      observations: {
        steadyMs: 0,
        injectedMs: 150,
        endMs: 400,
        series: [{ name: "writes", kind: "write", samples }],
        elections: [],
      },
    },
  ],
} as unknown as Outcome;

test("every format names the failover shortcuts that were on", () => {
  for (const report of [
    summary(outcome),
    toHtml(outcome, [], ""),
    toMarkdown(outcome, []),
    toJUnit(outcome),
  ]) {
    assert.match(report, /early-election, endpoint-retry/);
  }
  assert.deepEqual(JSON.parse(toJson(outcome, "")).failoverShortcuts, [
    "early-election",
    "endpoint-retry",
  ]);
  assert.match(
    summary({ ...outcome, failoverShortcuts: [] }),
    /^ {2}Failover shortcuts: none \(kubeadm's timeouts\)$/m,
  );
});

test("a report doesn't claim kubeadm's timeouts for a cluster with the user's flags", () => {
  const flags = ["etcd --election-timeout=100"];
  const tuned = { ...outcome, failoverShortcuts: [], flags };
  assert.match(
    summary(tuned),
    /unless the flags change them\)\n {2}Flags: etcd --election-timeout=100$/m,
  );
  assert.deepEqual(JSON.parse(toJson(tuned, "")).flags, flags);
});

test("the page is self-contained, escapes text, and draws linearizability violations", () => {
  const html = toHtml(outcome, [{ name: "x.yaml", text: "# <b>bold" }], "2026-01-01T00:00:00Z");
  assert.doesNotMatch(html, /https?:|src=|@import|<b>bold/);
  assert.match(html, /FAILED/);
  assert.match(html, /class="row stuck"><span>c2<\/span>.*get x -&gt; nothing/);
  assert.match(html, /steady state restored<\/span><b>never<\/b>/);
  assert.match(html, /aria-label="ok: 2".*aria-label="failed: 1"/);
  assert.match(html, /<td>1<\/td><td>0\.1 s<\/td><td>writes: refused<\/td>/);
  assert.match(html, /<pre>flotilla chaos run x\.yaml --seed 7 --runs 1<\/pre>/);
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

test("a lane merges what it can't tell apart, and leaves out what ended before the axis", () => {
  const periods = Array.from({ length: 100_000 }, (_, i) => ({
    fromMs: 100 + i / 1000,
    toMs: 100 + i / 1000,
  }));
  const { shapes } = strip(new TimeAxis(0, 500), "good", [
    { fromMs: -9, toMs: -1 },
    ...periods,
    { fromMs: 400, toMs: 900 },
  ]);
  assert.match(shapes, / d="M100 0h100v14H100zM400 0h100v14H400z"/);
});

const physicalmachineChaos = { action: "pause", mode: "one", address: ["worker1"] };
const spec = {
  runs: 2,
  seed: 5,
  workloads: [{ name: "writes", perSecond: 4, image: "client", command: ["client"] }],
  faults: {
    entry: "a",
    templates: [
      { name: "a", templateType: "PhysicalMachineChaos", deadline: "5s", physicalmachineChaos },
    ],
  },
};

test("all formats and the dashboard feature the run that failed, and the dashboard follows each run", async () => {
  const cluster = new SimulatedCluster();
  let faults = 0;
  cluster.onFault = () => faults++;
  cluster.database.behavior = () => (cluster.state === "faulty" && faults === 2 ? "lose" : "work");
  cluster.onRestore = () => cluster.database.clear();

  const views: string[] = [];
  const file = JSON.stringify({
    apiVersion: "flotilla.dev/v1alpha1",
    kind: "Experiment",
    metadata: { name: "test" },
    spec,
  });
  const live = new LiveReport(cluster.clock, readExperiment(file, "test.yaml"), ({ html }) =>
    views.push(html),
  );

  const result = await cluster.run({ ...spec, snapshot: "empty" }, { onStart: live.follow });
  live.stop();

  assert.ok(views.some((view) => /Run 1 of 2\. Waiting for the first fault/.test(view)));
  assert.ok(
    views.some((view) =>
      /Run 2 of 2\. A fault is active.*worker1 was paused.*aria-label="ok: \d+"/s.test(view),
    ),
  );

  live.showVerdict(result);
  for (const report of [
    summary(result),
    toMarkdown(result, []),
    toHtml(result, [], ""),
    views.at(-1) ?? "",
  ]) {
    assert.match(
      report,
      /20 of \d+ acknowledged writes were lost while worker1 was paused.*ok, but lost/s,
    );
    assert.match(report, /1 of 2 runs failed/);
  }
  assert.match(views.at(-1) ?? "", /aria-label="lost: 20"/);
  assert.match(toMarkdown(result, []), /flotilla chaos run test\.yaml --seed 6 --runs 1/);
  // The dashboard's Content-Security-Policy would block them.
  assert.doesNotMatch(views.join(), /style=|<style|<script/);
});
