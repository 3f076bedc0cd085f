// Extended resources that the devices of a class provide.
import type { Scenario } from "../scenario.ts";
import { podOf, waitUntilRunning, waitUntilUnschedulable } from "./pods.ts";

const CARD = "example.com/card";
const IMPLICIT = "deviceclass.resource.kubernetes.io/card";

const wanting = (name: string, limits: Record<string, number>, more: object = {}) => ({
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
      async "a class, devices and a quota"(stage) {
        const driver = "card.example.com";
        const selectors = [{ cel: { expression: `device.driver == "${driver}"` } }];
        await stage.create("deviceclasses", "card", { spec: { extendedResourceName: CARD, selectors } });
        const devices = [..."abcdef"].map((name) => ({ name }));
        const pool = { name: "p", generation: 1, resourceSliceCount: 1 };
        await stage.create("resourceslices", "cards", { spec: { driver, nodeName: "n1", pool, devices } });
        await stage.create("resourcequotas", "cards", { spec: { hard: { [`requests.${CARD}`]: "20", [`requests.${IMPLICIT}`]: "20" } } });
        await stage.until("the quota is counted", async () => (await stage.get("resourcequotas", "cards")).status?.used !== undefined);
      },
      async "init containers share devices with later containers"(stage) {
        const initContainers = [wanting("three", { [CARD]: 3 }), wanting("one", { [CARD]: 1 })];
        const containers = [wanting("named", { [CARD]: 2 }), wanting("implicit", { [IMPLICIT]: 1 })];
        await stage.create("pods", "many", podOf({ initContainers, containers }));
        await waitUntilRunning(stage, "many");
      },
      async "too few devices are left"(stage) {
        await stage.create("pods", "late", podOf({ containers: [wanting("c", { [CARD]: 3 })] }));
        await waitUntilUnschedulable(stage, "late");
      },
      async "the first pod is deleted"(stage) {
        await stage.remove("pods", "many");
        await waitUntilRunning(stage, "late");
      },
      async "everything is deleted"(stage) {
        await stage.remove("pods", "late");
        await stage.untilCount("resourceclaims", 0);
        await stage.remove("resourceslices", "cards");
        await stage.remove("deviceclasses", "card");
      },
    },
  },
];
