import { MetricsServer } from "../metrics-server.ts";
import type { Scenario, ScenarioContext } from "../scenario.ts";
import type { Side } from "../side.ts";
import { buildReplicatedSpec, waitForStatus } from "./templates.ts";

const D = "deployments";
const HPA = "horizontalpodautoscalers";

const servers = new Map<Side, MetricsServer>();
const usage = (ctx: ScenarioContext, each: Record<string, string>) => {
  servers.get(ctx.side)!.usage = each;
};

const waitForUtilization = (ctx: ScenarioContext, name: string, percent: number) =>
  ctx.until(`${name} shows ${percent} %`, async () => {
    const [metric] = (await ctx.get(HPA, name)).status?.currentMetrics ?? [];
    return (metric?.containerResource ?? metric?.resource)?.current.averageUtilization === percent;
  });

export const AUTOSCALING: Scenario[] = [
  {
    name: "autoscaler without metrics",
    steps: {
      async "scales up to minReplicas"(ctx) {
        await ctx.create(D, "d", buildReplicatedSpec("d", 1));
        await waitForStatus(ctx, D, "d", { readyReplicas: 1 });
        const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "d" };
        await ctx.create(HPA, "h", { spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 4 } });
        await waitForStatus(ctx, D, "d", { readyReplicas: 2 });
      },
      async "scales down to maxReplicas"(ctx) {
        await ctx.patch(D, "d", { spec: { replicas: 6 } });
        await waitForStatus(ctx, D, "d", { readyReplicas: 4, replicas: 4 });
      },
    },
  },
  {
    name: "autoscaler: one container's usage, with a tolerance of its own",
    serial: true,
    steps: {
      async "above the target, within the tolerance"(ctx) {
        servers.set(ctx.side, await MetricsServer.start(ctx.side));
        const body = buildReplicatedSpec("d", 2);
        const resources = { requests: { cpu: "100m" } };
        body.spec.template.spec.containers = ["c", "other"].map((name) => ({
          name,
          image: "run",
          resources,
        }));
        await ctx.create(D, "d", body);
        await waitForStatus(ctx, D, "d", { readyReplicas: 2 });

        usage(ctx, { c: "60m", other: "900m" });
        const target = { type: "Utilization", averageUtilization: 50 };
        await ctx.create(HPA, "h", {
          spec: {
            scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" },
            minReplicas: 1,
            maxReplicas: 5,
            metrics: [
              {
                type: "ContainerResource",
                containerResource: { name: "cpu", container: "c", target },
              },
            ],
            behavior: {
              scaleUp: { tolerance: "300m", stabilizationWindowSeconds: 0 },
              scaleDown: { stabilizationWindowSeconds: 0 },
            },
          },
        });
        await waitForUtilization(ctx, "h", 60);
      },
      async "high usage"(ctx) {
        usage(ctx, { c: "100m", other: "0" });
        await waitForStatus(ctx, D, "d", { readyReplicas: 4 });
      },
      async "low usage"(ctx) {
        usage(ctx, { c: "10m", other: "0" });
        await waitForStatus(ctx, D, "d", { replicas: 1 });
      },
      async "pod memory, with scale-up disabled"(ctx) {
        const target = { type: "AverageValue", averageValue: "5Mi" };
        await ctx.patch(HPA, "h", {
          spec: {
            metrics: [{ type: "Resource", resource: { name: "memory", target } }],
            behavior: { scaleUp: { selectPolicy: "Disabled" } },
          },
        });
        await ctx.untilCondition(HPA, "h", "ScalingLimited");
      },
      async "metrics become unavailable"(ctx) {
        await servers.get(ctx.side)!.stop();
        await ctx.untilCondition(HPA, "h", "ScalingActive", "False");
      },
    },
  },
];
