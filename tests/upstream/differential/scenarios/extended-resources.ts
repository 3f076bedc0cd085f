// Extended resources that the devices of a class provide.
import type { Scenario } from "../scenario.ts";
import { buildPod, waitUntilRunning, waitUntilUnschedulable } from "./pods.ts";

const CARD = "example.com/card";
const IMPLICIT = "deviceclass.resource.kubernetes.io/card";

const containerWith = (name: string, limits: Record<string, number>, more: object = {}) => ({
  name,
  image: "run",
  resources: { limits },
  ...more,
});

export const EXTENDED_RESOURCES: Scenario[] = [
  {
    name: "devices: as extended resources",
    serial: true,
    comparesNodes: true,
    steps: {
      async "a class, devices and a quota"(ctx) {
        const driver = "card.example.com";
        const selectors = [{ cel: { expression: `device.driver == "${driver}"` } }];
        await ctx.create("deviceclasses", "card", {
          spec: { extendedResourceName: CARD, selectors },
        });
        const devices = [..."abcdef"].map((name) => ({ name }));
        const pool = { name: "p", generation: 1, resourceSliceCount: 1 };
        await ctx.create("resourceslices", "cards", {
          spec: { driver, nodeName: "n1", pool, devices },
        });
        await ctx.create("resourcequotas", "cards", {
          spec: { hard: { [`requests.${CARD}`]: "20", [`requests.${IMPLICIT}`]: "20" } },
        });
        await ctx.until(
          "the quota is counted",
          async () => (await ctx.get("resourcequotas", "cards")).status?.used !== undefined,
        );
      },
      async "init containers share devices with later containers"(ctx) {
        const initContainers = [
          containerWith("three", { [CARD]: 3 }),
          containerWith("one", { [CARD]: 1 }),
        ];
        const containers = [
          containerWith("named", { [CARD]: 2 }),
          containerWith("implicit", { [IMPLICIT]: 1 }),
        ];
        await ctx.create("pods", "many", buildPod({ initContainers, containers }));
        await waitUntilRunning(ctx, "many");
      },
      async "too few devices are left"(ctx) {
        await ctx.create(
          "pods",
          "late",
          buildPod({ containers: [containerWith("c", { [CARD]: 3 })] }),
        );
        await waitUntilUnschedulable(ctx, "late");
      },
      async "the first pod is deleted"(ctx) {
        await ctx.remove("pods", "many");
        await waitUntilRunning(ctx, "late");
      },
      async "everything is deleted"(ctx) {
        await ctx.remove("pods", "late");
        await ctx.untilCount("resourceclaims", 0);
        await ctx.remove("resourceslices", "cards");
        await ctx.remove("deviceclasses", "card");
      },
    },
  },
];
