import type { Scenario } from "../scenario.ts";
import {
  buildPod,
  HOST,
  on,
  requesting,
  waitUntilRunning,
  waitUntilUnschedulable,
} from "./pods.ts";
import { buildReplicatedSpec, waitForStatus } from "./templates.ts";

const spread = (app: string, more: object) => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: HOST,
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector: { matchLabels: { app } },
      ...more,
    },
  ],
});

export const PLACEMENT: Scenario[] = [
  {
    name: "scheduler: gates",
    steps: {
      async "gated: no scheduling attempt"(ctx) {
        const schedulingGates = [{ name: "example.com/one" }, { name: "example.com/two" }];
        await ctx.create("pods", "p", buildPod({ schedulingGates }));
        await ctx.untilCondition("pods", "p", "PodScheduled", "False");
      },
      async "one of two opens"(ctx) {
        await ctx.patch("pods", "p", { spec: { schedulingGates: [{ name: "example.com/two" }] } });
      },
      async "all open"(ctx) {
        await ctx.patch("pods", "p", { spec: { schedulingGates: null } });
        await waitUntilRunning(ctx, "p");
      },
    },
  },
  {
    name: "scheduler: spreading among some nodes",
    serial: true,
    comparesNodes: true,
    steps: {
      async "a tainted node counts, so there is no room"(ctx) {
        await ctx.patch("nodes", "n3", {
          spec: { taints: [{ key: "a", value: "b", effect: "NoSchedule" }] },
        });
        // The second node is fuller, so that there is only one best node for the next pods.
        for (const [node, cpu] of [
          ["n1", "1"],
          ["n2", "2"],
        ] as const) {
          await ctx.create(
            "pods",
            `first-${node}`,
            buildPod(requesting(cpu, on(node)), { app: "s" }),
          );
          await waitUntilRunning(ctx, `first-${node}`);
        }
        await ctx.create("pods", "strict", buildPod(spread("s", {}), { app: "s" }));
        await waitUntilUnschedulable(ctx, "strict");
      },
      async "it doesn't count"(ctx) {
        await ctx.create(
          "pods",
          "honors",
          buildPod(
            { ...requesting("1"), ...spread("s", { nodeTaintsPolicy: "Honor" }) },
            { app: "s" },
          ),
        );
        await waitUntilRunning(ctx, "honors");
      },
      async "nodes that the selector excludes do count"(ctx) {
        const policy = { nodeAffinityPolicy: "Ignore" };
        await ctx.create(
          "pods",
          "ignores",
          buildPod({ ...on("n1"), ...spread("s", policy) }, { app: "s" }),
        );
        await waitUntilUnschedulable(ctx, "ignores");
      },
      async "fewer domains than minDomains"(ctx) {
        await ctx.create(
          "pods",
          "m1",
          buildPod({ ...on("n1"), ...spread("m", { minDomains: 2 }) }, { app: "m" }),
        );
        await waitUntilRunning(ctx, "m1");
        await ctx.create(
          "pods",
          "m2",
          buildPod({ ...on("n1"), ...spread("m", { minDomains: 2 }) }, { app: "m" }),
        );
        await waitUntilUnschedulable(ctx, "m2");
        await ctx.patch("nodes", "n3", { spec: { taints: null } });
      },
      async matchLabelKeys(ctx) {
        const body = buildReplicatedSpec("t", 3);
        Object.assign(
          body.spec.template.spec,
          spread("t", { matchLabelKeys: ["pod-template-hash"] }),
        );
        await ctx.create("deployments", "t", body);
        await waitForStatus(ctx, "deployments", "t", { readyReplicas: 3 });
      },
    },
  },
];
