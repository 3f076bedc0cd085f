import type { Scenario, ScenarioContext } from "../scenario.ts";
import { buildPod, waitUntilRunning, waitUntilUnschedulable } from "./pods.ts";

const CLAIMS = "resourceclaims";
const TEMPLATES = "resourceclaimtemplates";

const devices = (ctx: ScenarioContext, count: number) => ({
  devices: { requests: [{ name: "r", exactly: { deviceClassName: ctx.namespace, count } }] },
});
const using = (source: object) =>
  buildPod({
    resourceClaims: [{ name: "d", ...source }],
    containers: [{ name: "c", image: "run", resources: { claims: [{ name: "d" }] } }],
  });

export const DEVICES: Scenario[] = [
  {
    name: "devices: claims of templates, shared claims",
    steps: {
      async "a claim for each pod"(ctx) {
        const { namespace } = ctx;
        await ctx.create("deviceclasses", namespace, {
          spec: {
            selectors: [{ cel: { expression: `device.driver == "${namespace}.example.com"` } }],
          },
        });
        await ctx.create("resourceslices", namespace, {
          spec: {
            driver: `${namespace}.example.com`,
            nodeName: "n2",
            pool: { name: "pool", generation: 1, resourceSliceCount: 1 },
            devices: ["a", "b", "c"].map((name) => ({ name })),
          },
        });
        for (const count of [1, 2]) {
          await ctx.create(TEMPLATES, `of-${count}`, { spec: { spec: devices(ctx, count) } });
        }
        await ctx.create("pods", "one", using({ resourceClaimTemplateName: "of-1" }));
        await waitUntilRunning(ctx, "one");
      },
      async "too few are left"(ctx) {
        await ctx.create("pods", "two", using({ resourceClaimTemplateName: "of-2" }));
        await waitUntilRunning(ctx, "two");
        await ctx.create("pods", "waits", using({ resourceClaimTemplateName: "of-1" }));
        await waitUntilUnschedulable(ctx, "waits");
      },
      async "devices are released"(ctx) {
        await ctx.remove("pods", "two");
        await waitUntilRunning(ctx, "waits");
        await ctx.untilCount(CLAIMS, 2);
      },
      async "one claim for two pods"(ctx) {
        await ctx.create(CLAIMS, "shared", { spec: devices(ctx, 1) });
        for (const name of ["left", "right"]) {
          await ctx.create("pods", name, using({ resourceClaimName: "shared" }));
          await waitUntilRunning(ctx, name);
        }
      },
      async "an unused claim is deallocated"(ctx) {
        await ctx.remove("pods", "left");
        await ctx.remove("pods", "right");
        await ctx.until(
          "it is free",
          async () => (await ctx.get(CLAIMS, "shared")).status?.allocation === undefined,
        );
      },
      async "no such claim, no such template"(ctx) {
        await ctx.create("pods", "lost", using({ resourceClaimName: "nowhere" }));
        await ctx.create("pods", "blank", using({ resourceClaimTemplateName: "nowhere" }));
        await ctx.untilEvent("FailedResourceClaimCreation");
        for (const resource of ["resourceslices", "deviceclasses"]) {
          await ctx.remove(resource, ctx.namespace);
        }
      },
    },
  },
];
