import assert from "node:assert/strict";
import { test } from "node:test";
import { type Injection, NOTHING_HIT } from "@flotilla/chaos-experiment";
import type { Anomaly } from "@flotilla/checkers";
import { encodeFault } from "@flotilla/faults";
import { circumstances, describeInjection } from "./circumstances.ts";

const kill = (pod: string): Injection => ({
  id: `db/${pod}`,
  what: `pod db/${pod}`,
  hits: NOTHING_HIT,
  kind: "once",
  run: async () => ({ message: "", atMs: 0 }),
});
const partition: Injection = {
  id: "db/a",
  what: "network between a and b, c",
  peers: ["db/a", "db/b", "db/c"],
  hits: NOTHING_HIT,
  kind: "sustained",
  fault: encodeFault({ action: "partition", targets: ["a", "b", "c"] }),
};
const faults = [
  { ...describeInjection(partition), fromMs: 10_000, toMs: 20_000 },
  { ...describeInjection(kill("b")), fromMs: 40_000, toMs: 40_000 },
  { ...describeInjection(kill("c")), fromMs: 40_010, toMs: 40_010 },
];

const at = (kind: Anomaly["kind"], fromMs: number, toMs: number) =>
  circumstances({ kind, summary: "", operations: [], period: { fromMs, toMs } }, faults);

test("an anomaly is attributed to the faults that are closest to it", () => {
  assert.equal(at("lost", 10_000, 25_000), " while a was partitioned from b and c");
  assert.equal(at("two-primaries", 24_000, 25_000), " after a was partitioned from b and c");
  assert.equal(at("lost", 35_000, 39_990), " when b and c were killed");
  assert.equal(
    at("lost", 0, 50_000),
    " while a was partitioned from b and c, and when b and c were killed",
  );
});

test("a fault doesn't explain the reads before it", () => {
  assert.equal(at("stale", 0, 5000), "");
});
