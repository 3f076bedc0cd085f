import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@flotilla/base";
import type { Impact, Outcome } from "@flotilla/chaos-runner";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import type { Copy } from "../copies/copies.ts";
import { CopyPool } from "../copies/pool.ts";
import type { Cause, CauseName } from "../diagnoses/index.ts";
import { readConfig } from "../input/config.ts";
import type { Scenario, ScenarioType } from "../model/scenario.ts";
import { toJUnit } from "../report/machine-readable.ts";
import { fail } from "../testing/fixtures.ts";
import { Lanes } from "./lanes.ts";
import { decideVerdict, judgeCauses, listFindings, type ScenarioResult } from "./result.ts";
import { findDoubt } from "./run-scenario.ts";

const scenario = (name: string, type: ScenarioType = "rollout"): Scenario => ({
  name,
  type,
  title: name,
});
const SCENARIOS = [..."abcdefg"].map((name) => scenario(name)).concat(scenario("drain", "drain"));

const cause = (name: CauseName): Cause => ({
  name,
  workload: "web",
  isUnavoidable: false,
  failures: [fail(0)],
  text: name,
});

const result = (of: Scenario, ...causes: Cause[]): ScenarioResult => ({
  scenario: of,
  verdict: causes.length > 0 ? "failed" : "passed",
  requests: 100,
  failedRequests: causes.length,
  causes,
  wasAlone: true,
  durationMs: 0,
});

/**
 * Runs all scenarios on fake copies.
 * @param find gets a scenario's name, and how many copies exist
 */
async function runLanes(
  find: (name: string, copies: number) => Cause[],
  { canCopy = true, damaging = "" } = {},
) {
  const clock = new FakeClock();
  const notes: string[] = [];
  const live = new Set<unknown>();
  const runs: { name: string; copy: Copy; copies: number }[] = [];

  const { signal } = new AbortController();

  const pool = new CopyPool([], {
    timeoutMs: 0,
    copies: {
      async deploy(_, { isExtra }) {
        if (isExtra && !canCopy) throw new Error("no room");
        const placement = { namespaces: new Map() };
        live.add(placement);
        return { placement, workloads: [] };
      },
      remove: async (placement) => void live.delete(placement),
    },
    recover: async (copy) => copy,
    signal,
  });
  const lanes = new Lanes(pool, {
    clock,
    maxLanes: 3,
    async run(each, copy) {
      await sleep(clock, 1);
      const causes = find(each.name, live.size);
      runs.push({ name: each.name, copy, copies: live.size });
      await sleep(clock, 1000);
      const outcome = { runs: [{ hasRecovered: each.name !== damaging }] } as Outcome;
      return { ...result(each, ...causes), outcome };
    },
    onResult() {},
    note: (text) => notes.push(text),
    signal,
  });

  const running = lanes.runAll(SCENARIOS);
  await clock.advanceAsync(60_000);
  return { results: await running, runs, notes };
}

test("scenarios share the lanes, but the first and those on nodes run alone", async () => {
  const { results, runs } = await runLanes(() => []);
  assert.equal(decideVerdict(results, []), "passed");
  assert.deepEqual(
    runs.map(({ copies }) => copies),
    [1, 3, 3, 3, 3, 3, 3, 1],
  );
});

test("a failure that only happens in parallel is no finding, but is noted", async () => {
  const { results, runs, notes } = await runLanes((name, copies) =>
    name === "c" && copies > 1 ? [cause("unknown")] : [],
  );
  assert.equal(decideVerdict(results, []), "passed");
  assert.equal(runs.filter(({ name }) => name === "c").length, 2);
  assert.match(notes.join(), /1 of 100 requests failed in c/);
});

test("a flaw is confirmed once, however many scenarios show it", async () => {
  const { results, runs } = await runLanes((name) =>
    "cde".includes(name) ? [cause("no-prestop")] : [],
  );
  const [finding, ...others] = listFindings(results);

  assert.deepEqual(
    [finding?.scenarios, finding?.result.wasAlone, others],
    [["c", "d", "e"], true, []],
  );
  assert.equal(runs.length, SCENARIOS.length + 1);
});

test("without room for copies, one lane runs everything, and replaces a damaged copy", async () => {
  const { results, runs } = await runLanes(() => [], { canCopy: false, damaging: "b" });
  assert.equal(results.length, SCENARIOS.length);
  assert.deepEqual(
    runs.slice(0, 4).map(({ copy }) => copy.placement === runs[0]?.copy.placement),
    [true, true, false, false],
  );
});

test("accepted findings and tolerated failures are marked", () => {
  const config = readConfig(undefined, []);
  const causes = [
    cause("single-replica"),
    cause("no-prestop"),
    { ...cause("sigterm-ignored"), failures: [] },
  ];
  const judge = (fields: object) =>
    judgeCauses(causes, { ...config, ...fields }).map(({ accepted }) => accepted !== undefined);
  const accept = (workload: string) => [{ cause: "single-replica", workload, reason: "demo" }];

  assert.deepEqual(judge({ accept: accept("web") }), [true, false, false]);
  assert.deepEqual(judge({ accept: accept("api") }), [false, false, false]);
  assert.deepEqual(judge({ limits: { failedRequests: 1 } }), [false, false, false]);
  assert.deepEqual(judge({ limits: { failedRequests: 2 } }), [true, true, false]);
});

test("a run that didn't recover is no pass, unless an accepted finding explains that", () => {
  const run = { problems: [], impacts: [{ tookEffect: true } as Impact], hasRecovered: false };
  assert.match(findDoubt(scenario("a"), run, []) ?? "", /didn't recover/);
  assert.equal(findDoubt(scenario("a"), run, [cause("no-reconnection")]), undefined);
  assert.equal(findDoubt(scenario("a"), { ...run, hasRecovered: true }, []), undefined);
});

test("JUnit tells failures from scenarios without a verdict, and an interruption from a pass", () => {
  const results = [
    result(scenario("a"), cause("no-prestop")),
    { ...result(scenario("b")), verdict: "inconclusive" as const },
  ];
  const report = {
    name: "shop",
    date: "",
    plan: [],
    conditions: [],
    notes: [],
    gaps: [],
    substitutions: [],
    blockedEgress: [],
    findings: [],
  };
  assert.match(
    toJUnit({ ...report, results, verdict: "failed" }),
    /tests="2" failures="1" errors="1"/,
  );
  assert.match(
    toJUnit({ ...report, results: [], verdict: "aborted" }),
    /tests="1" failures="0" errors="1"/,
  );
});
