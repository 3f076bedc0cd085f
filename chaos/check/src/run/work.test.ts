import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { followJobs, type Runs } from "./work.ts";

/** Follows the jobs 1 to 6, with a timeout of five seconds. */
async function follow(countRuns: (id: number, nowMs: number) => Runs) {
  const clock = new FakeClock();
  const startMs = clock.monotonic();
  const following = followJobs(
    [..."123456"],
    async (id) => countRuns(Number(id), clock.monotonic() - startMs),
    5000,
    { clock, signal: new AbortController().signal },
  );
  await clock.advanceAsync(400_000);
  const { lost, duplicated, problem } = await following;
  return [lost.join(""), duplicated.join(""), problem];
}

test("a backlog is waited for as long as it shrinks", async () => {
  assert.deepEqual(await follow((id, nowMs) => Number(nowMs >= 4000 * id)), ["", "", undefined]);
});

test("jobs are lost once nothing more gets done", async () => {
  assert.deepEqual(await follow((id) => id % 2), ["246", "", undefined]);
});

test("a job that runs again while others are waited for is a duplicate", async () => {
  const countRuns = (id: number, nowMs: number) => Number(id === 1) + Number(nowMs >= 2000);
  assert.deepEqual(await follow(countRuns), ["", "1", undefined]);
});

test("a job that is delivered again after all were done is a duplicate, until the timeout", async () => {
  const countRuns = (id: number, nowMs: number) => 1 + Number(nowMs >= 2000 * id);
  assert.deepEqual(await follow(countRuns), ["", "12", undefined]);
});

test("an application that doesn't count is only asked until its jobs are done", async () => {
  const countRuns = (_id: number, nowMs: number) => (nowMs === 0 ? "done" : 2);
  assert.deepEqual(await follow(countRuns), ["", "", undefined]);
});

test("a job about which the application says nothing isn't lost", async () => {
  const [lost, , problem] = await follow(() => assert.fail("HTTP 500"));
  assert.deepEqual([lost, problem], ["", "`processed` failed: HTTP 500"]);
});

test("if the last count fails, the earlier ones don't prove that nothing ran twice", async () => {
  const [, , problem] = await follow((_id, nowMs) => (nowMs === 0 ? 1 : assert.fail("HTTP 500")));
  assert.equal(problem, "`processed` failed while duplicates were counted: HTTP 500");
});

test("the last count is repeated after a brief failure", async () => {
  const countRuns = (_id: number, nowMs: number) =>
    nowMs === 5000 ? assert.fail("HTTP 500") : 1 + Number(nowMs > 0);
  assert.deepEqual(await follow(countRuns), ["", "123456", undefined]);
});
