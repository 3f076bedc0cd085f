import type { Scenario } from "../scenario.ts";
import { newImage, replicated, stamped, waitForStatus } from "./templates.ts";

const D = "deployments";
const complete = (replicas: number) => ({ replicas, updatedReplicas: replicas, readyReplicas: replicas, availableReplicas: replicas });

export const DEPLOYMENTS: Scenario[] = [
  {
    // The scenario uses few pods, because a Deployment's events are combined after the first ten.
    name: "deployment: rollout, history, undo",
    steps: {
      async create(stage) {
        await stage.create(D, "d", replicated("d", 1, "run", { revisionHistoryLimit: 1 }));
        await waitForStatus(stage, D, "d", complete(1));
      },
      async "another template"(stage) {
        await stage.patch(D, "d", stamped("2"));
        await waitForStatus(stage, D, "d", complete(1));
      },
      async "more templates than are kept"(stage) {
        await stage.patch(D, "d", stamped("3"));
        await waitForStatus(stage, D, "d", complete(1));
      },
      async "back to the last template"(stage) {
        await stage.patch(D, "d", stamped("2"));
        await waitForStatus(stage, D, "d", complete(1));
      },
      async deleted(stage) {
        await stage.remove(D, "d");
        await stage.untilCount("pods", 0);
      },
    },
  },
  {
    name: "deployment: paused",
    steps: {
      async create(stage) {
        await stage.create(D, "d", replicated("d", 2, "run"));
        await waitForStatus(stage, D, "d", complete(2));
      },
      async "a new template and size meanwhile"(stage) {
        await stage.patch(D, "d", { spec: { paused: true } });
        await stage.patch(D, "d", { spec: { replicas: 3, ...(stamped("2") as { spec: object }).spec } });
        await waitForStatus(stage, D, "d", { replicas: 3, readyReplicas: 3, updatedReplicas: 0 });
      },
      async resumed(stage) {
        await stage.patch(D, "d", { spec: { paused: false } });
        await waitForStatus(stage, D, "d", complete(3));
      },
    },
  },
  {
    name: "deployment: scaled during a rollout that hangs",
    steps: {
      async create(stage) {
        await stage.create(D, "d", replicated("d", 10, "run", { strategy: { rollingUpdate: { maxSurge: 3, maxUnavailable: 2 } } }));
        await waitForStatus(stage, D, "d", complete(10));
      },
      async "a template that never gets ready"(stage) {
        await stage.patch(D, "d", newImage("unready"));
        await waitForStatus(stage, D, "d", { replicas: 13, updatedReplicas: 5, readyReplicas: 8 });
      },
      async "scaled up"(stage) {
        await stage.patch(D, "d", { spec: { replicas: 15 } });
        await waitForStatus(stage, D, "d", { replicas: 18 });
      },
      async "scaled down"(stage) {
        await stage.patch(D, "d", { spec: { replicas: 5 } });
        await waitForStatus(stage, D, "d", { replicas: 8 });
      },
      async "scaled to zero"(stage) {
        await stage.patch(D, "d", { spec: { replicas: 0 } });
        await waitForStatus(stage, D, "d", { replicas: 0 });
      },
    },
  },
  {
    name: "deployment: progress deadline, Recreate",
    steps: {
      async "never ready"(stage) {
        await stage.create(D, "late", replicated("late", 2, "unready", { progressDeadlineSeconds: 2 }));
        await stage.untilCondition(D, "late", "Progressing", "False");
      },
      async fixed(stage) {
        await stage.patch(D, "late", newImage("run"));
        await waitForStatus(stage, D, "late", complete(2));
      },
      async Recreate(stage) {
        await stage.create(D, "again", replicated("again", 2, "run", { strategy: { type: "Recreate" } }));
        await waitForStatus(stage, D, "again", complete(2));
        await stage.patch(D, "again", stamped("2"));
        await waitForStatus(stage, D, "again", complete(2));
      },
      async "terminating pods are counted"(stage) {
        await stage.create(D, "slow", replicated("slow", 2, "linger"));
        await waitForStatus(stage, D, "slow", complete(2));
        await stage.patch(D, "slow", { spec: { replicas: 1 } });
        await waitForStatus(stage, D, "slow", { ...complete(1), terminatingReplicas: 1 });
        await stage.patch(D, "slow", newImage("run"));
        await waitForStatus(stage, D, "slow", { ...complete(1), terminatingReplicas: 2 });
      },
      async "until they have terminated"(stage) {
        for (const { metadata } of await stage.list("pods")) {
          if (metadata.deletionTimestamp) await stage.patch("pods", metadata.name, { metadata: { annotations: { end: "now" } } });
        }
        await waitForStatus(stage, D, "slow", { ...complete(1), terminatingReplicas: 0 });
      },
      async minReadySeconds(stage) {
        await stage.create(D, "waits", replicated("waits", 1, "run", { minReadySeconds: 3 }));
        await waitForStatus(stage, D, "waits", complete(1));
      },
    },
  },
];
