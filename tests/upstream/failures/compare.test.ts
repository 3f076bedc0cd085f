import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { SHORTCUTS } from "@flotilla/cluster-spec";
import { compareRuns, type Observation, summarize } from "./compare.ts";
import { trackStates, WORKLOAD_SUBJECTS } from "./milestones.ts";
import { formatResults, PAGE } from "./page.ts";
import { readRuns } from "./recordings.ts";
import { findEvidence, WITNESSES } from "./shortcuts.ts";

function findDifferences(upstream: Partial<Observation>[], flotilla: Partial<Observation>) {
  const complete = (run: object) => ({ figures: {}, errors: [], milestones: {}, ...run });
  const rows = compareRuns(upstream.map(complete), [complete(flotilla)]);
  return rows.flatMap((row) => (row.isAlike ? [] : row.name));
}

test("an outage that never ends is measured until the last request", () => {
  const write = [
    { startMs: 9000, endMs: 17_000, error: "timeout" },
    { startMs: 0, endMs: 0 },
    { startMs: 1000, endMs: 1000 },
    { startMs: 5000, endMs: 13_000, error: "timeout" },
  ];
  assert.deepEqual(summarize({ write }), {
    figures: { "write: failed, %": 50, "write: outage, s": 8 },
    errors: ["write: timeout"],
  });
});

test("being kinder than upstream is a difference, and so is being harsher", () => {
  const upstream = [8, 8, 12].map((failed) => ({ figures: { failed }, errors: ["500"] }));
  const compare = (failed: number, errors: string[]) =>
    findDifferences(upstream, { figures: { failed }, errors });

  assert.deepEqual(compare(6, ["500"]), []);
  assert.deepEqual(compare(12, ["500"]), []);
  assert.deepEqual(compare(0, []), ["failed", "500"]);
  assert.deepEqual(compare(13, ["500", "503"]), ["failed", "503"]);
});

test("milestones differ by presence, by time, and by an order that upstream always keeps", () => {
  const upstream = [{ milestones: { a: 9, b: 9, c: 9 } }, { milestones: { a: 9, c: 9, b: 9 } }];
  const compare = (milestones: Observation["milestones"]) =>
    findDifferences(upstream, { milestones });

  assert.deepEqual(compare({ a: 9, c: 9, b: 9 }), []);
  assert.deepEqual(compare({ a: 4, b: 9, d: 9 }), ["a, at s", "c, at s", "d, at s"]);
  assert.deepEqual(compare({ b: 9, a: 9, c: 9 }), ['"a" precedes "b"']);
});

test("a state is a milestone when an object enters it, not while it stays in it", () => {
  const createNode = (status: string) => ({
    metadata: { uid: "1" },
    status: { conditions: [{ type: "Ready", status }] },
  });
  const enter = trackStates(WORKLOAD_SUBJECTS["node"]!, [createNode("True")]);
  const states = ["True", "Unknown", "Unknown", "True"].map((status) =>
    enter({ type: "MODIFIED", object: createNode(status) }),
  );
  assert.deepEqual(states, [[], ["Ready=Unknown"], [], ["Ready=True"]]);
});

test("a scenario catches each shortcut of a component that upstream has", () => {
  const uncaught = SHORTCUTS.filter(({ name }) => !WITNESSES[name]);
  assert.deepEqual(
    uncaught.flatMap(({ flags }) => Object.keys(flags)),
    ["cluster-autoscaler", "federation"],
  );
});

test("in the recorded runs, each shortcut makes its observation differ", () => {
  for (const [name, witness] of Object.entries(WITNESSES)) {
    assert.ok(readRuns(name, witness.scenario).length > 0, `${name} has not been recorded`);
    assert.ok(!findEvidence(witness, readRuns("upstream"), readRuns(name)).isAlike, name);
  }
});

test("the results page shows the recorded runs", () => {
  assert.ok(readFileSync(PAGE, "utf8").endsWith(formatResults()));
});
