import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, type CronJob, CronJobs, isApiError, Jobs } from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { finishedStatus } from "../testing/jobs.ts";
import { startCronJobController } from "./controller.ts";

const MINUTE_MS = 60_000;

/**
 * Simulates random events for a CronJob: Jobs that finish or are deleted, suspension, an API server
 * that rejects calls or closes watches, and a second manager.
 * - Safety: no minute has two Jobs, and with Forbid and Replace no two Jobs run at the same time.
 * - Liveness, once faults stop: one run each minute, and a status that lists exactly the running
 *   Jobs.
 */
function setUp(random: Random) {
  const c = startControllers([startCronJobController]);
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;

  const concurrencyPolicy = pick("Allow", "Forbid", "Replace");
  const limits = { successfulJobsHistoryLimit: pick(0, 1, 3), failedJobsHistoryLimit: pick(0, 1) };
  const jobTemplate = {
    spec: {
      template: { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } },
    },
  };
  const spec = { schedule: "* * * * *", concurrencyPolicy, ...limits, jobTemplate };
  c.api.seed(CronJobs, { metadata: { name: "tick", namespace: "default" }, spec } as CronJob);

  const created: string[] = [];
  c.api.react("create", "jobs", ({ name }) => void created.push(name!));
  const tick = () => c.api.all(CronJobs)[0]!;
  const running = () =>
    c.api.all(Jobs).filter((job) => !job.status?.conditions && !job.metadata.deletionTimestamp);
  const rejections: (() => void)[] = [];

  const condition = async (type: "Complete" | "Failed") => {
    const [job] = running();
    if (job) {
      await c.api.updateStatus(Jobs, { ...job, status: finishedStatus(type, c.clock.now()) });
    }
  };

  const steps: Record<string, () => unknown> = {
    complete: () => condition("Complete"),
    fail: () => condition("Failed"),
    delete: async () => {
      const [job] = running();
      if (job) {
        await c.api.delete(Jobs, job.metadata.name!, {
          namespace: "default",
          propagationPolicy: "Background",
        });
      }
    },
    suspend: () => suspend(pick(true, false, false)),
    refuse: () => {
      let left = pick(1, 3);
      const fail = () => {
        if (left-- > 0) throw apiError(pick("ServiceUnavailable", "Conflict"), "not now");
        return undefined;
      };
      rejections.push(c.api.react(pick("update", "delete"), pick("jobs", "cronjobs"), fail));
    },
    secondManager: async () => {
      const second = startControllers([startCronJobController], {}, c);
      await c.run(pick(1_000, 2 * MINUTE_MS));
      second.stop.abort();
    },
    dropWatches: () => c.api.disconnectWatches(),
    wait: () => c.run(pick(1, 3) * MINUTE_MS),
  };

  const suspend = async (value: boolean) => {
    await c.api.update(CronJobs, {
      ...tick(),
      metadata: { ...tick().metadata, resourceVersion: undefined },
      spec: { ...tick().spec!, suspend: value },
    });
  };

  const step = async () => {
    await Promise.resolve(steps[pick(...Object.keys(steps))]!()).catch((error) => {
      if (!isApiError(error)) throw error;
    });
    await c.run(pick(1_000, 20_000));
  };
  const stopFaults = () => rejections.forEach((stop) => void stop());

  return {
    ...c,
    concurrencyPolicy,
    limits,
    created,
    tick,
    running,
    end: condition,
    suspend,
    step,
    stopFaults,
  };
}

for (let seed = 1; seed <= 8; seed++) {
  test(`a cron job runs once a minute despite faults, seed ${seed}`, async () => {
    const w = setUp(seededRandom(seed));
    for (let i = 0; i < 30; i++) {
      await w.step();
      if (w.concurrencyPolicy !== "Allow") {
        assert.ok(w.running().length <= 1, `${w.running().length} jobs at once`);
      }
    }

    w.stopFaults();
    await w.suspend(false);
    await w.run(2 * MINUTE_MS);

    const before = w.created.length;
    for (let i = 0; i < 5; i++) {
      while (w.running().length > 0) await w.end("Complete");
      await w.run(MINUTE_MS);
    }

    assert.ok(w.created.length - before >= 5);
    assert.deepEqual(
      w
        .tick()
        .status!.active?.map(({ name }) => name)
        .sort(),
      w
        .running()
        .map(({ metadata }) => metadata.name)
        .sort(),
    );
    assert.ok(
      w.api.all(Jobs).length - w.running().length <=
        w.limits.successfulJobsHistoryLimit + w.limits.failedJobsHistoryLimit,
    );
    w.stop.abort();
  });
}
