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
      async "one after another"(stage) {
        await stage.create(J, "j", job("j", "succeed", { completions: 3, parallelism: 1 }));
        await stage.untilCondition(J, "j", "Complete");
      },
      async "until one succeeds"(stage) {
        await stage.create(J, "queue", job("queue", "run", { parallelism: 2 }));
        await stage.untilStatus(J, "queue", { active: 2 });
        await stage.until(
          "two run",
          async () => (await stage.list("pods")).filter(({ status }) => status.phase === "Running").length === 2,
        );
        const pods = await stage.api.list(`${stage.path("pods")}?labelSelector=app%3Dqueue`);
        for (const { metadata } of pods) await stage.patch("pods/status", metadata.name, { status: { phase: "Succeeded" } });
        await stage.untilCondition(J, "queue", "Complete");
      },
      async "higher parallelism"(stage) {
        await stage.create(J, "wide", job("wide", "run", { completions: 4, parallelism: 2 }));
        await stage.untilStatus(J, "wide", { active: 2 });
        await stage.patch(J, "wide", { spec: { parallelism: 3 } });
        await stage.untilStatus(J, "wide", { active: 3 });
      },
      async "lower parallelism"(stage) {
        await stage.patch(J, "wide", { spec: { parallelism: 1 } });
        await stage.untilStatus(J, "wide", { active: 1 });
      },
      async "deleted with its pods"(stage) {
        await stage.remove(J, "j", { propagationPolicy: "Background" });
        await stage.until(
          "its pods are gone",
          async () => (await stage.api.list(`${stage.path("pods")}?labelSelector=app%3Dj`)).length === 0,
        );
      },
    },
  },
  {
    name: "job: failures, deadline, time to live",
    steps: {
      async backoffLimit(stage) {
        await stage.create(J, "f", job("f", "fail", { backoffLimit: 0 }));
        await stage.untilCondition(J, "f", "Failed");
      },
      async activeDeadlineSeconds(stage) {
        await stage.create(J, "slow", job("slow", "run", { activeDeadlineSeconds: 2, parallelism: 2, completions: 2 }));
        // Upstream checks the Job again after its deadline, but not if its first write of the status was refused. The patch
        // triggers that check.
        await stage.until(
          "its deadline has passed",
          async () => Date.parse((await stage.get(J, "slow")).status?.startTime) + 3_000 < Date.now(),
        );
        await stage.patch(J, "slow", { metadata: { labels: { look: "again" } } });
        await stage.untilCondition(J, "slow", "Failed");
      },
      async ttlSecondsAfterFinished(stage) {
        await stage.create(J, "brief", job("brief", "succeed", { ttlSecondsAfterFinished: 1 }));
        await stage.untilCondition(J, "brief", "Complete").catch(() => undefined);
        await stage.untilGone(J, "brief");
      },
    },
  },
  {
    name: "cron job",
    steps: {
      async "every minute, and never"(stage) {
        const jobTemplate = job("c", "succeed");
        await stage.create("cronjobs", "never", { spec: { schedule: "* * * * *", suspend: true, jobTemplate } });
        await stage.create("cronjobs", "far", { spec: { schedule: "* * * * *", timeZone: "Asia/Kathmandu", jobTemplate } });
        await stage.create("cronjobs", "c", {
          spec: { schedule: "* * * * *", successfulJobsHistoryLimit: 1, concurrencyPolicy: "Forbid", jobTemplate },
        });
        await stage.until(
          "a job is done",
          async () => (await stage.list(J)).filter(({ status }) => status.succeeded === 1).length === 2,
          90_000,
        );
        await stage.until(
          "both are reported",
          async () => (await stage.list("events")).filter(({ reason }) => reason === "SawCompletedJob").length === 2,
        );
      },
      async "deleted with its jobs"(stage) {
        await stage.remove("cronjobs", "c");
        await stage.remove("cronjobs", "far");
        await stage.untilCount(J, 0);
      },
    },
  },
];
