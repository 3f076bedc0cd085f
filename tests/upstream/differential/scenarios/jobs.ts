import type { Scenario } from "../scenario.ts";
import { template } from "./templates.ts";

const J = "jobs";
const job = (app: string, image: string, more: object = {}) => ({
  spec: { template: template(app, image, { restartPolicy: "Never" }), ...more },
});

export const JOBS: Scenario[] = [
  {
    name: "job: completions, parallelism",
    steps: {
      async "one after another"(ctx) {
        await ctx.create(J, "j", job("j", "succeed", { completions: 3, parallelism: 1 }));
        await ctx.untilCondition(J, "j", "Complete");
      },
      async "until one succeeds"(ctx) {
        await ctx.create(J, "queue", job("queue", "run", { parallelism: 2 }));
        await ctx.untilStatus(J, "queue", { active: 2 });
        await ctx.until(
          "two run",
          async () =>
            (await ctx.list("pods")).filter(({ status }) => status.phase === "Running").length ===
            2,
        );
        const pods = await ctx.api.list(`${ctx.path("pods")}?labelSelector=app%3Dqueue`);
        for (const { metadata } of pods) {
          await ctx.patch("pods/status", metadata.name, { status: { phase: "Succeeded" } });
        }
        await ctx.untilCondition(J, "queue", "Complete");
      },
      async "higher parallelism"(ctx) {
        await ctx.create(J, "wide", job("wide", "run", { completions: 4, parallelism: 2 }));
        await ctx.untilStatus(J, "wide", { active: 2 });
        await ctx.patch(J, "wide", { spec: { parallelism: 3 } });
        await ctx.untilStatus(J, "wide", { active: 3 });
      },
      async "lower parallelism"(ctx) {
        await ctx.patch(J, "wide", { spec: { parallelism: 1 } });
        await ctx.untilStatus(J, "wide", { active: 1 });
      },
      async "deleted with its pods"(ctx) {
        await ctx.remove(J, "j", { propagationPolicy: "Background" });
        await ctx.until(
          "its pods are gone",
          async () =>
            (await ctx.api.list(`${ctx.path("pods")}?labelSelector=app%3Dj`)).length === 0,
        );
      },
    },
  },
  {
    name: "job: failures, deadline, time to live",
    steps: {
      async backoffLimit(ctx) {
        await ctx.create(J, "f", job("f", "fail", { backoffLimit: 0 }));
        await ctx.untilCondition(J, "f", "Failed");
      },
      async activeDeadlineSeconds(ctx) {
        await ctx.create(
          J,
          "slow",
          job("slow", "run", { activeDeadlineSeconds: 2, parallelism: 2, completions: 2 }),
        );
        // Upstream checks the Job again after its deadline, but not if its first write of the
        // status was rejected. The patch triggers that check.
        await ctx.until(
          "its deadline has passed",
          async () => Date.parse((await ctx.get(J, "slow")).status?.startTime) + 3_000 < Date.now(),
        );
        await ctx.patch(J, "slow", { metadata: { labels: { look: "again" } } });
        await ctx.untilCondition(J, "slow", "Failed");
      },
      async ttlSecondsAfterFinished(ctx) {
        await ctx.create(J, "brief", job("brief", "succeed", { ttlSecondsAfterFinished: 1 }));
        await ctx.untilCondition(J, "brief", "Complete").catch(() => undefined);
        await ctx.waitForDeletion(J, "brief");
      },
    },
  },
  {
    name: "cron job",
    steps: {
      async "every minute, and never"(ctx) {
        const jobTemplate = job("c", "succeed");
        await ctx.create("cronjobs", "never", {
          spec: { schedule: "* * * * *", suspend: true, jobTemplate },
        });
        await ctx.create("cronjobs", "far", {
          spec: { schedule: "* * * * *", timeZone: "Asia/Kathmandu", jobTemplate },
        });
        await ctx.create("cronjobs", "c", {
          spec: {
            schedule: "* * * * *",
            successfulJobsHistoryLimit: 1,
            concurrencyPolicy: "Forbid",
            jobTemplate,
          },
        });

        await ctx.until(
          "a job is done",
          async () =>
            (await ctx.list(J)).filter(({ status }) => status.succeeded === 1).length === 2,
          90_000,
        );
        await ctx.until(
          "both are reported",
          async () =>
            (await ctx.list("events")).filter(({ reason }) => reason === "SawCompletedJob")
              .length === 2,
        );
      },
      async "deleted with its jobs"(ctx) {
        await ctx.remove("cronjobs", "c");
        await ctx.remove("cronjobs", "far");
        await ctx.untilCount(J, 0);
      },
    },
  },
];
