import type { Scenario, Stage } from "../scenario.ts";
import { podOf, waitUntilRunning, waitUntilUnschedulable } from "./pods.ts";

const CLAIMS = "resourceclaims";
const TEMPLATES = "resourceclaimtemplates";

const devices = (stage: Stage, count: number) => ({
  devices: { requests: [{ name: "r", exactly: { deviceClassName: stage.namespace, count } }] },
});
const using = (source: object) =>
  podOf({ resourceClaims: [{ name: "d", ...source }], containers: [{ name: "c", image: "run", resources: { claims: [{ name: "d" }] } }] });

export const DEVICES: Scenario[] = [
  {
    name: "devices: claims of templates, shared claims",
    steps: {
      async "a claim for each pod"(stage) {
        const { namespace } = stage;
        await stage.create("deviceclasses", namespace, {
          spec: { selectors: [{ cel: { expression: `device.driver == "${namespace}.example.com"` } }] },
        });
        await stage.create("resourceslices", namespace, {
          spec: {
            driver: `${namespace}.example.com`,
            nodeName: "n2",
            pool: { name: "pool", generation: 1, resourceSliceCount: 1 },
            devices: ["a", "b", "c"].map((name) => ({ name })),
          },
        });
        for (const count of [1, 2]) await stage.create(TEMPLATES, `of-${count}`, { spec: { spec: devices(stage, count) } });
        await stage.create("pods", "one", using({ resourceClaimTemplateName: "of-1" }));
        await waitUntilRunning(stage, "one");
      },
      async "too few are left"(stage) {
        await stage.create("pods", "two", using({ resourceClaimTemplateName: "of-2" }));
        await waitUntilRunning(stage, "two");
        await stage.create("pods", "waits", using({ resourceClaimTemplateName: "of-1" }));
        await waitUntilUnschedulable(stage, "waits");
      },
      async "devices are released"(stage) {
        await stage.remove("pods", "two");
        await waitUntilRunning(stage, "waits");
        await stage.untilCount(CLAIMS, 2);
      },
      async "one claim for two pods"(stage) {
        await stage.create(CLAIMS, "shared", { spec: devices(stage, 1) });
        for (const name of ["left", "right"]) {
          await stage.create("pods", name, using({ resourceClaimName: "shared" }));
          await waitUntilRunning(stage, name);
        }
      },
      async "an unused claim is deallocated"(stage) {
        await stage.remove("pods", "left");
        await stage.remove("pods", "right");
        await stage.until("it is free", async () => (await stage.get(CLAIMS, "shared")).status?.allocation === undefined);
      },
      async "no such claim, no such template"(stage) {
        await stage.create("pods", "lost", using({ resourceClaimName: "nowhere" }));
        await stage.create("pods", "blank", using({ resourceClaimTemplateName: "nowhere" }));
        await stage.untilEvent("FailedResourceClaimCreation");
        for (const resource of ["resourceslices", "deviceclasses"]) await stage.remove(resource, stage.namespace);
      },
    },
  },
];
