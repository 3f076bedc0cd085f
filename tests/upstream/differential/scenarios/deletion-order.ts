// Scenarios about which pods a controller deletes when it has too many.
import type { Scenario, ScenarioContext } from "../scenario.ts";
import { buildPod, on, waitUntilRunning } from "./pods.ts";
import { buildReplicatedSpec, template, waitForStatus } from "./templates.ts";

const readySince = (ctx: ScenarioContext, name: string, lastTransitionTime: string) =>
  ctx.patch("pods/status", name, {
    status: { conditions: [{ type: "Ready", status: "True", lastTransitionTime }] },
  });

export const DELETION_ORDER: Scenario[] = [
  {
    name: "deletion order: a replica set without an owner",
    comparesNodes: true,
    steps: {
      async "two old pods share a node"(ctx) {
        for (const [name, node] of Object.entries({ old1: "n1", old2: "n1", young: "n2" })) {
          await ctx.create("pods", name, buildPod(on(node), { app: "r" }));
          await waitUntilRunning(ctx, name);
          if (name !== "young") await readySince(ctx, name, "2020-01-01T00:00:00Z");
        }
        await ctx.create("replicasets", "r", buildReplicatedSpec("r", 3));
        await waitForStatus(ctx, "replicasets", "r", { readyReplicas: 3 });
      },
      async "scaled down"(ctx) {
        await ctx.patch("replicasets", "r", { spec: { replicas: 2 } });
        await ctx.untilCount("pods", 2);
      },
    },
  },
  {
    name: "deletion order: a job whose pods have a deletion cost",
    steps: {
      async "the oldest pod is the cheapest"(ctx) {
        const spec = {
          completionMode: "Indexed",
          completions: 3,
          parallelism: 3,
          template: template("j", "run", { restartPolicy: "Never" }),
        };
        await ctx.create("jobs", "j", { spec });
        await ctx.untilStatus("jobs", "j", { ready: 3 });
        for (const { metadata } of await ctx.list("pods")) {
          const index = metadata.annotations["batch.kubernetes.io/job-completion-index"];
          await readySince(ctx, metadata.name, `2020-01-01T00:00:0${index}Z`);
          await ctx.patch("pods", metadata.name, {
            metadata: { annotations: { "controller.kubernetes.io/pod-deletion-cost": index } },
          });
        }
      },
      async "lower parallelism"(ctx) {
        await ctx.patch("jobs", "j", { spec: { parallelism: 2 } });
        await ctx.untilCount("pods", 2);
      },
    },
  },
];
