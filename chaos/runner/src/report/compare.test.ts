import assert from "node:assert/strict";
import { test } from "node:test";
import { compare, type Result } from "./compare.ts";

const result = (election: (number | null)[]): Result => ({
  experiment: "x",
  runs: election.map((value) => ({ metrics: { election: value } })),
});
const verdict = (a: (number | null)[], b: (number | null)[]) =>
  compare([result(a), result(b)], ["a", "b"]).split("\n")[1];

test("a difference counts only if no run of one is as good as a run of the other", () => {
  assert.match(
    verdict([100, 110, 120], [400, 440, 480])!,
    /leader elected +110 ms +440 ms +4\.0 times more/,
  );
  assert.match(verdict([400, 440, 480], [100, 110, 120])!, /4\.0 times less/);
  assert.match(verdict([100, 110, 300], [200, 440, 480])!, /no difference beyond the noise/);
});

test("an event that never happened compares as infinitely late", () => {
  assert.match(verdict([100, 110, 120], [null, null, null])!, /110 ms +never +far more/);
});

test("two runs are too few to estimate the noise", () => {
  assert.match(verdict([1, 2], [8, 9])!, /too few runs/);
  assert.equal(
    compare([result([1]), { experiment: "y", runs: [{ metrics: {} }] }], ["a", "b"]),
    "The two reports have no metrics in common.\n",
  );
});
