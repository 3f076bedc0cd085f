import assert from "node:assert/strict";
import { test } from "node:test";
import { type FaultSchedule, type ScheduledFault, scheduleText } from "./schedule.ts";
import { shrink } from "./shrink.ts";

const scheduled = (
  text: string,
  durationSeconds: number,
  waitSeconds = 0,
  overlaps = false,
): ScheduledFault => ({
  fault: {
    action: "partition",
    text,
    needsLeader: false,
    template: { templateType: "NetworkChaos" },
  },
  durationSeconds,
  waitSeconds,
  overlaps,
});
const SIX = [..."abcdef"].map((text, i) => scheduled(text, 20, i === 0 ? 0 : 4, text === "d"));

function shrunk(schedule: FaultSchedule, fails: (candidate: FaultSchedule) => boolean) {
  const shrinker = shrink(schedule);
  const tried: string[] = [];
  let next = shrinker.next();
  for (; !next.done; next = shrinker.next(fails(next.value))) tried.push(scheduleText(next.value));
  assert.equal(new Set(tried).size, tried.length, "no schedule runs twice");
  return { smallest: scheduleText(next.value), runs: tried.length };
}

const find = (schedule: FaultSchedule, text: string) =>
  schedule.find(({ fault }) => fault.text === text);

test("the one fault that matters remains, and is halved for as long as it fails", () => {
  for (const text of "abcdef") {
    const { smallest, runs } = shrunk(
      SIX,
      (schedule) => (find(schedule, text)?.durationSeconds ?? 0) >= 4,
    );
    assert.equal(smallest, `${text} for 5s`);
    assert.ok(runs <= 9, `${runs} runs`);
  }
});

test("faults that only fail together remain", () => {
  assert.equal(
    shrunk(SIX, (schedule) => [..."be"].every((text) => find(schedule, text))).smallest,
    "b for 1s; after 1s, e for 1s",
  );
});

test("an overlap stays one, and never moves to another fault", () => {
  assert.equal(
    shrunk(SIX, (schedule) => find(schedule, "d")?.overlaps === true).smallest,
    "c for 2s; 1s into that, d for 1s",
  );
});

test("if nothing smaller fails, the schedule stays as it is", () => {
  assert.equal(shrunk(SIX, () => false).smallest, scheduleText(SIX));
  assert.deepEqual(
    shrunk([scheduled("a", 1)], () => true),
    { smallest: "a for 1s", runs: 0 },
  );
});
