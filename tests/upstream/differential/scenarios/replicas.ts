import type { Json } from "../api.ts";
import type { Scenario } from "../scenario.ts";
import { buildReplicatedSpec, template, waitForStatus } from "./templates.ts";

const RS = "replicasets";
const RC = "replicationcontrollers";
const ready = (replicas: number) => ({
  replicas,
  readyReplicas: replicas,
  availableReplicas: replicas,
});
const barePod = (app: string) => ({ ...template(app), metadata: { labels: { app } } });

export const REPLICAS: Scenario[] = [
  {
    name: "replica set: adopts, releases, scales, orphans",
    steps: {
      async "adopts a pod that was there"(ctx) {
        await ctx.create("pods", "early", barePod("r"));
        await ctx.untilStatus("pods", "early", { phase: "Running" });
        await ctx.create(RS, "r", buildReplicatedSpec("r", 3));
        await waitForStatus(ctx, RS, "r", ready(3));
      },
      async "a pod that loses its label"(ctx) {
        await ctx.patch("pods", "early", { metadata: { labels: { app: "free" } } });
        await ctx.untilCount("pods", 4);
        await waitForStatus(ctx, RS, "r", ready(3));
      },
      async "a pod too many"(ctx) {
        await ctx.create("pods", "extra", {
          ...barePod("r"),
          spec: { ...barePod("r").spec, schedulerName: "none" },
        });
        await ctx.waitForDeletion("pods", "extra");
      },
      async "scaled down"(ctx) {
        await ctx.patch(RS, "r", { spec: { replicas: 1 } });
        await waitForStatus(ctx, RS, "r", ready(1));
      },
      async "deleted, orphaning its pods"(ctx) {
        await ctx.remove(RS, "r", { propagationPolicy: "Orphan" });
        await ctx.waitForDeletion(RS, "r");
      },
      async "adopted by the next"(ctx) {
        await ctx.create(RS, "r2", buildReplicatedSpec("r", 1));
        await waitForStatus(ctx, RS, "r2", ready(1));
      },
    },
  },
  {
    name: "replica set: pods that a quota or a policy refuses",
    steps: {
      async "the quota is exceeded"(ctx) {
        await ctx.create("resourcequotas", "q", { spec: { hard: { pods: "1" } } });
        await ctx.until(
          "the quota is counted",
          async () => (await ctx.get("resourcequotas", "q")).status?.used?.pods === "0",
        );
        await ctx.create(RS, "r", buildReplicatedSpec("r", 2));
        await ctx.untilCondition(RS, "r", "ReplicaFailure");
      },
      async "scaled down to fit the quota"(ctx) {
        await ctx.patch(RS, "r", { spec: { replicas: 1 } });
        await waitForStatus(ctx, RS, "r", ready(1));
      },
    },
  },
  {
    name: "replication controller",
    steps: {
      async create(ctx) {
        await ctx.create(RC, "c", { spec: { replicas: 2, template: template("c") } });
        await waitForStatus(ctx, RC, "c", ready(2));
      },
      async "a pod that fails is replaced"(ctx) {
        const before = await ctx.list("pods");
        const [pod] = before;
        const isNew = (each: Json) => before.every((old) => old.metadata.uid !== each.metadata.uid);
        await ctx.patch("pods/status", pod.metadata.name, { status: { phase: "Failed" } });
        await ctx.until("another pod", async () =>
          (await ctx.list("pods")).some((each) => isNew(each)),
        );
        await waitForStatus(ctx, RC, "c", ready(2));
      },
      async "deleted in the foreground"(ctx) {
        await ctx.remove(RC, "c", { propagationPolicy: "Foreground" });
        await ctx.waitForDeletion(RC, "c");
      },
    },
  },
];
