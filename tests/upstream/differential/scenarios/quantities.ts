// What the controllers of workloads do if a quantity in the template is written differently but
// keeps its value.
import type { Scenario } from "../scenario.ts";
import { buildReplicatedSpec, selector, template, waitForStatus } from "./templates.ts";

const withMemory = (memory: string) => ({
  containers: [{ name: "c", image: "run", resources: { requests: { memory } } }],
});
const rewritten = { spec: { template: { spec: withMemory("1024") } } };

export const QUANTITIES: Scenario[] = [
  {
    name: "quantity in another form",
    serial: true,
    steps: {
      async create(ctx) {
        await ctx.create("daemonsets", "d", {
          spec: { selector: selector("d"), template: template("d", "run", withMemory("1Ki")) },
        });
        await ctx.create(
          "statefulsets",
          "s",
          buildReplicatedSpec("s", 1, "run", { template: template("s", "run", withMemory("1Ki")) }),
        );
        await waitForStatus(ctx, "daemonsets", "d", { numberAvailable: 3 });
        await waitForStatus(ctx, "statefulsets", "s", { readyReplicas: 1 });
      },
      async "a DaemonSet gets a new revision, but keeps its pods"(ctx) {
        await ctx.patch("daemonsets", "d", rewritten);
        await ctx.untilCount("controllerrevisions", 3);
      },
      async "a StatefulSet replaces its pods"(ctx) {
        await ctx.patch("statefulsets", "s", rewritten);
        await ctx.until("the pod is replaced", async () => {
          const pod = await ctx.api.find(ctx.path("pods", "s-0"));
          return pod?.spec.containers[0].resources.requests.memory === "1024";
        });
        await waitForStatus(ctx, "statefulsets", "s", { readyReplicas: 1 });
      },
    },
  },
];
