import type { Scenario } from "../scenario.ts";
import { buildReplicatedSpec, newImage, templateChange, waitForStatus } from "./templates.ts";

const D = "deployments";
const complete = (replicas: number) => ({
  replicas,
  updatedReplicas: replicas,
  readyReplicas: replicas,
  availableReplicas: replicas,
});

export const DEPLOYMENTS: Scenario[] = [
  {
    // The scenario uses few pods, because a Deployment's events are combined after the first ten.
    name: "deployment: rollout, history, undo",
    steps: {
      async create(ctx) {
        await ctx.create(D, "d", buildReplicatedSpec("d", 1, "run", { revisionHistoryLimit: 1 }));
        await waitForStatus(ctx, D, "d", complete(1));
      },
      async "another template"(ctx) {
        await ctx.patch(D, "d", templateChange("2"));
        await waitForStatus(ctx, D, "d", complete(1));
      },
      async "more templates than are kept"(ctx) {
        await ctx.patch(D, "d", templateChange("3"));
        await waitForStatus(ctx, D, "d", complete(1));
      },
      async "back to the last template"(ctx) {
        await ctx.patch(D, "d", templateChange("2"));
        await waitForStatus(ctx, D, "d", complete(1));
      },
      async deleted(ctx) {
        await ctx.remove(D, "d");
        await ctx.untilCount("pods", 0);
      },
    },
  },
  {
    name: "deployment: paused",
    steps: {
      async create(ctx) {
        await ctx.create(D, "d", buildReplicatedSpec("d", 2, "run"));
        await waitForStatus(ctx, D, "d", complete(2));
      },
      async "a new template and size meanwhile"(ctx) {
        await ctx.patch(D, "d", { spec: { paused: true } });
        await ctx.patch(D, "d", {
          spec: { replicas: 3, ...(templateChange("2") as { spec: object }).spec },
        });
        await waitForStatus(ctx, D, "d", { replicas: 3, readyReplicas: 3, updatedReplicas: 0 });
      },
      async resumed(ctx) {
        await ctx.patch(D, "d", { spec: { paused: false } });
        await waitForStatus(ctx, D, "d", complete(3));
      },
    },
  },
  {
    name: "deployment: scaled during a rollout that hangs",
    steps: {
      async create(ctx) {
        await ctx.create(
          D,
          "d",
          buildReplicatedSpec("d", 10, "run", {
            strategy: { rollingUpdate: { maxSurge: 3, maxUnavailable: 2 } },
          }),
        );
        await waitForStatus(ctx, D, "d", complete(10));
      },
      async "a template that never gets ready"(ctx) {
        await ctx.patch(D, "d", newImage("unready"));
        await waitForStatus(ctx, D, "d", { replicas: 13, updatedReplicas: 5, readyReplicas: 8 });
      },
      async "scaled up"(ctx) {
        await ctx.patch(D, "d", { spec: { replicas: 15 } });
        await waitForStatus(ctx, D, "d", { replicas: 18 });
      },
      async "scaled down"(ctx) {
        await ctx.patch(D, "d", { spec: { replicas: 5 } });
        await waitForStatus(ctx, D, "d", { replicas: 8 });
      },
      async "scaled to zero"(ctx) {
        await ctx.patch(D, "d", { spec: { replicas: 0 } });
        await waitForStatus(ctx, D, "d", { replicas: 0 });
      },
    },
  },
  {
    name: "deployment: progress deadline, Recreate",
    steps: {
      async "never ready"(ctx) {
        await ctx.create(
          D,
          "late",
          buildReplicatedSpec("late", 2, "unready", { progressDeadlineSeconds: 2 }),
        );
        await ctx.untilCondition(D, "late", "Progressing", "False");
      },
      async fixed(ctx) {
        await ctx.patch(D, "late", newImage("run"));
        await waitForStatus(ctx, D, "late", complete(2));
      },
      async Recreate(ctx) {
        await ctx.create(
          D,
          "again",
          buildReplicatedSpec("again", 2, "run", { strategy: { type: "Recreate" } }),
        );
        await waitForStatus(ctx, D, "again", complete(2));
        await ctx.patch(D, "again", templateChange("2"));
        await waitForStatus(ctx, D, "again", complete(2));
      },
      async "terminating pods are counted"(ctx) {
        await ctx.create(D, "slow", buildReplicatedSpec("slow", 2, "linger"));
        await waitForStatus(ctx, D, "slow", complete(2));
        await ctx.patch(D, "slow", { spec: { replicas: 1 } });
        await waitForStatus(ctx, D, "slow", { ...complete(1), terminatingReplicas: 1 });
        await ctx.patch(D, "slow", newImage("run"));
        await waitForStatus(ctx, D, "slow", { ...complete(1), terminatingReplicas: 2 });
      },
      async "until they have terminated"(ctx) {
        for (const { metadata } of await ctx.list("pods")) {
          if (metadata.deletionTimestamp) {
            await ctx.patch("pods", metadata.name, { metadata: { annotations: { end: "now" } } });
          }
        }
        await waitForStatus(ctx, D, "slow", { ...complete(1), terminatingReplicas: 0 });
      },
      async minReadySeconds(ctx) {
        await ctx.create(
          D,
          "waits",
          buildReplicatedSpec("waits", 1, "run", { minReadySeconds: 3 }),
        );
        await waitForStatus(ctx, D, "waits", complete(1));
      },
    },
  },
];
