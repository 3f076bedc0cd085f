import assert from "node:assert/strict";
import { test } from "node:test";
import { type HistoryOptions, runHistory } from "./run.ts";

/**
 * Together these runs include each kind of fault at least once. `npm run soak -- etcd` runs more of
 * them, and longer ones.
 */
const RUNS: HistoryOptions[] = [
  {
    seed: 11,
    members: 3,
    clients: 6,
    lengthMs: 7000,
    faults: [
      "kill the leader",
      "partition the leader",
      "an fsync fails",
      "pause the leader",
      "the leader's disk fills up",
    ],
  },
  {
    seed: 12,
    members: 3,
    clients: 6,
    lengthMs: 6500,
    faults: [
      "all drop, delay, duplicate messages",
      "drop the leader's outgoing messages",
      "drop the leader's incoming messages",
      "slow disk of the leader",
      "kill all",
    ],
  },
  {
    seed: 13,
    members: 5,
    clients: 6,
    lengthMs: 6500,
    faults: [
      "partition a minority",
      "clock skew on all",
      "kill a member",
      "partition the leader from one follower",
      "pause a member",
    ],
  },
];

const MAX_LENGTH_MS = 25_000;

for (const options of RUNS) {
  test(`history of ${options.members} members, seed ${options.seed}: linearizable, nothing lost, watches complete`, async () => {
    // A starved host completes fewer operations in the same time, so it needs a longer run. Each
    // run must be correct, however short it is.
    for (let { lengthMs } = options; ; lengthMs *= 2) {
      const { violations, undecided, recorder, events } = await runHistory({
        ...options,
        lengthMs,
      });
      assert.deepEqual(
        violations,
        [],
        recorder.marks.map((m) => `${m.atMs.toFixed(0)} ${m.what}`).join("\n"),
      );
      assert.equal(undecided, undefined);

      const completed = recorder.operations.filter((o) => o.output).length;
      if (completed > 30 && events > 10) return;
      assert.ok(
        lengthMs < MAX_LENGTH_MS,
        `${completed} responses, ${events} events: too few to say anything`,
      );
    }
  });
}

test("the checker detects stale reads that bypass the quorum", async () => {
  const faults = ["partition the leader", "slow disk of the leader", "partition a minority"];
  // Whether a read is really stale depends on timing. On a busy host, a run has so few operations
  // that it may have no such read.
  let violations: readonly string[] = [];
  for (let seed = 14; seed < 20 && violations.length === 0; seed++) {
    ({ violations } = await runHistory({
      seed,
      members: 3,
      clients: 6,
      lengthMs: 5000,
      faults,
      staleReads: true,
    }));
  }
  assert.match(
    violations.join("\n"),
    /no order of the \d+ operations explains the responses|after client .* had already got revision/,
  );
});
