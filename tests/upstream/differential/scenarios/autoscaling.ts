import { MetricsServer } from "../metrics-server.ts";
import type { Scenario, Stage } from "../scenario.ts";
import type { Side } from "../side.ts";
import { replicated, waitForStatus } from "./templates.ts";

const D = "deployments";
const HPA = "horizontalpodautoscalers";

const servers = new Map<Side, MetricsServer>();
const usage = (stage: Stage, each: Record<string, string>) => {
  servers.get(stage.side)!.usage = each;
};

const shows = (stage: Stage, name: string, share: number) =>
  stage.until(`${name} shows ${share} %`, async () => {
    const [metric] = (await stage.get(HPA, name)).status?.currentMetrics ?? [];
    return (metric?.containerResource ?? metric?.resource)?.current.averageUtilization === share;
  });

export const AUTOSCALING: Scenario[] = [
  {
    name: "autoscaler without metrics",
    steps: {
      async "scales up to minReplicas"(stage) {
        await stage.create(D, "d", replicated("d", 1));
        await waitForStatus(stage, D, "d", { readyReplicas: 1 });
        const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "d" };
        await stage.create(HPA, "h", { spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 4 } });
        await waitForStatus(stage, D, "d", { readyReplicas: 2 });
      },
      async "scales down to maxReplicas"(stage) {
        await stage.patch(D, "d", { spec: { replicas: 6 } });
        await waitForStatus(stage, D, "d", { readyReplicas: 4, replicas: 4 });
      },
    },
  },
  {
    name: "autoscaler: one container's usage, with a tolerance of its own",
    serial: true,
    steps: {
      async "above the target, within the tolerance"(stage) {
        servers.set(stage.side, await MetricsServer.start(stage.side));
        const body = replicated("d", 2);
        const resources = { requests: { cpu: "100m" } };
        body.spec.template.spec.containers = ["c", "other"].map((name) => ({ name, image: "run", resources }));
        await stage.create(D, "d", body);
        await waitForStatus(stage, D, "d", { readyReplicas: 2 });
        usage(stage, { c: "60m", other: "900m" });
        const target = { type: "Utilization", averageUtilization: 50 };
        await stage.create(HPA, "h", {
          spec: {
            scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" },
            minReplicas: 1,
            maxReplicas: 5,
            metrics: [{ type: "ContainerResource", containerResource: { name: "cpu", container: "c", target } }],
            behavior: { scaleUp: { tolerance: "300m", stabilizationWindowSeconds: 0 }, scaleDown: { stabilizationWindowSeconds: 0 } },
          },
        });
        await shows(stage, "h", 60);
      },
      async "high usage"(stage) {
        usage(stage, { c: "100m", other: "0" });
        await waitForStatus(stage, D, "d", { readyReplicas: 4 });
      },
      async "low usage"(stage) {
        usage(stage, { c: "10m", other: "0" });
        await waitForStatus(stage, D, "d", { replicas: 1 });
      },
      async "pod memory, with scale-up disabled"(stage) {
        const target = { type: "AverageValue", averageValue: "5Mi" };
        await stage.patch(HPA, "h", {
          spec: {
            metrics: [{ type: "Resource", resource: { name: "memory", target } }],
            behavior: { scaleUp: { selectPolicy: "Disabled" } },
          },
        });
        await stage.untilCondition(HPA, "h", "ScalingLimited");
      },
      async "metrics become unavailable"(stage) {
        await servers.get(stage.side)!.stop();
        await stage.untilCondition(HPA, "h", "ScalingActive", "False");
      },
    },
  },
];
