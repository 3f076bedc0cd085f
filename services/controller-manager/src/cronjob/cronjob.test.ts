import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, type CronJob, CronJobs, Events, type Job, Jobs } from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { finishedStatus } from "../testing/jobs.ts";
import { startCronJobController } from "./controller.ts";

const MINUTE_MS = 60_000;

/** Creates a CronJob with this spec. The virtual clock starts at a full minute. */
async function setUp(spec: object) {
  const c = startControllers([startCronJobController]);
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };
  const jobTemplate = { metadata: { labels: { app: "tick" } }, spec: { template } };
  const defaults = {
    schedule: "* * * * *",
    concurrencyPolicy: "Allow",
    successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 1,
    jobTemplate,
  };
  const cronJob = {
    metadata: { name: "tick", namespace: "default" },
    spec: { ...defaults, ...spec },
  } as CronJob;

  // A stored CronJob may have a time zone that the server no longer knows and wouldn't accept any
  // more.
  c.api.seed(CronJobs, cronJob);
  await c.run(1_000);

  const tick = () => c.api.all(CronJobs)[0]!;
  const running = () => c.api.all(Jobs).filter((job) => !job.status?.conditions);

  const finish = async (job: Job, type: "Complete" | "Failed" = "Complete") => {
    await c.api.updateStatus(Jobs, { ...job, status: finishedStatus(type, c.clock.now()) });
    await c.run(1_000);
  };

  const reasons = () => c.api.all(Events).map(({ reason }) => reason);
  const edit = async (change: object) => {
    await c.api.update(CronJobs, { ...tick(), spec: { ...tick().spec!, ...change } });
    await c.run(1_000);
  };

  return { ...c, tick, running, finish, reasons, edit };
}

test("each minute gets one job, named after the minute, and the oldest jobs are deleted", async () => {
  const w = await setUp({ successfulJobsHistoryLimit: 2 });
  assert.equal(w.running().length, 0);
  for (let i = 0; i < 4; i++) {
    await w.run(MINUTE_MS);
    assert.equal(w.running().length, 1);
    await w.finish(w.running()[0]!);
  }

  const [job] = w.api.all(Jobs);
  const dueMs = Date.parse(
    job!.metadata.annotations!["batch.kubernetes.io/cronjob-scheduled-timestamp"]!,
  );
  assert.equal(dueMs % MINUTE_MS, 0);
  assert.equal(job!.metadata.name, `tick-${dueMs / MINUTE_MS}`);
  assert.deepEqual(job!.metadata.labels, { app: "tick" });

  assert.equal(w.api.all(Jobs).length, 2);
  assert.ok(w.tick().status!.lastSuccessfulTime && w.tick().status!.lastScheduleTime);
  assert.equal(w.tick().status!.active, undefined);
  assert.ok(
    ["SuccessfulCreate", "SawCompletedJob", "SuccessfulDelete"].every((reason) =>
      w.reasons().includes(reason),
    ),
  );
  assert.ok(!w.reasons().includes("UnexpectedJob"));
  w.stop.abort();
});

for (const [policy, jobs, active] of [
  ["Allow", 3, 3],
  ["Forbid", 1, 1],
  ["Replace", 1, 1],
] as const) {
  test(`concurrency ${policy}`, async () => {
    const w = await setUp({ concurrencyPolicy: policy });
    await w.run(MINUTE_MS);
    const first = w.running()[0]!.metadata.name;
    await w.run(2 * MINUTE_MS);
    assert.deepEqual([w.running().length, w.tick().status!.active!.length], [jobs, active]);
    assert.equal(w.running()[0]!.metadata.name === first, policy !== "Replace");
    assert.equal(w.reasons().includes("JobAlreadyActive"), policy === "Forbid");
    if (policy === "Forbid") {
      await w.finish(w.running()[0]!);
      assert.equal(w.running().length, 1, "the postponed run starts as soon as it is allowed");
    }
    w.stop.abort();
  });
}

test("a suspended cron job starts nothing, and on resume only the latest missed schedule runs", async () => {
  const w = await setUp({ suspend: true });
  await w.run(130 * MINUTE_MS);
  assert.equal(w.running().length, 0);
  await w.edit({ suspend: false });
  assert.equal(w.running().length, 1);
  assert.ok(w.reasons().includes("TooManyMissedTimes"));
  w.stop.abort();
});

test("a start that is late by more than its deadline is skipped", async () => {
  const w = await setUp({ schedule: "0 * * * *", suspend: true, startingDeadlineSeconds: 60 });
  await w.run(70 * MINUTE_MS);
  await w.edit({ suspend: false });
  assert.equal(w.running().length, 0);
  w.stop.abort();
});

test("a new schedule doesn't catch up on earlier times", async () => {
  const w = await setUp({ schedule: "@yearly" });
  await w.run(90 * MINUTE_MS);
  await w.edit({ schedule: "0 * * * *" });
  assert.equal(w.running().length, 0);
  await w.run(31 * MINUTE_MS);
  assert.equal(w.running().length, 1);
  w.stop.abort();
});

test("two managers start each job once, and a job that vanished is no longer active", async () => {
  const w = await setUp({});
  const second = startControllers([startCronJobController], {}, w);
  await w.run(3 * MINUTE_MS);
  assert.equal(w.api.all(Jobs).length, 3);
  assert.equal(w.tick().status!.active!.length, 3);
  second.stop.abort();
  await w.api.delete(Jobs, w.running()[0]!.metadata.name!, {
    namespace: "default",
    propagationPolicy: "Background",
  });
  await w.run(1_000);
  assert.equal(w.tick().status!.active!.length, 2);
  assert.ok(w.reasons().includes("MissingJob"));
  w.stop.abort();
});

test("an unknown time zone is reported in an event, and nothing starts", async () => {
  const w = await setUp({ timeZone: "Mars/Base" });
  await w.run(2 * MINUTE_MS);
  assert.equal(w.running().length, 0);
  assert.ok(w.reasons().includes("UnknownTimeZone"));
  w.stop.abort();
});

test("an old job that can't be deleted doesn't keep new ones from starting", async () => {
  const w = await setUp({ successfulJobsHistoryLimit: 0 });
  w.api.react("delete", "jobs", () => {
    throw apiError("Forbidden", "denied by a policy");
  });
  await w.run(MINUTE_MS);
  await w.finish(w.running()[0]!);
  await w.run(MINUTE_MS);
  assert.equal(w.running().length, 1);
  assert.ok(w.reasons().includes("FailedDelete"));
  w.stop.abort();
});

test("a status that can't be written is not reported as a job that wasn't created", async () => {
  const w = await setUp({});
  const stop = w.api.react("create", "jobs", () => {
    stop();
    void w.api.patch(
      CronJobs,
      "tick",
      { type: "merge", body: { metadata: { labels: { a: "b" } } } },
      { namespace: "default" },
    );
    return undefined;
  });
  await w.run(MINUTE_MS);
  assert.equal(w.tick().status!.active!.length, 1);
  assert.ok(!w.reasons().includes("FailedCreate"));
  w.stop.abort();
});
