// What the controllers of workloads do if a quantity in the template is written differently but keeps its value.
import type { Scenario } from "../scenario.ts";
import { replicated, selector, template, waitForStatus } from "./templates.ts";

const withMemory = (memory: string) => ({ containers: [{ name: "c", image: "run", resources: { requests: { memory } } }] });
const rewritten = { spec: { template: { spec: withMemory("1024") } } };

export const QUANTITIES: Scenario[] = [
  {
    name: "quantity in another form",
    serial: true,
    steps: {
      async create(stage) {
        await stage.create("daemonsets", "d", { spec: { selector: selector("d"), template: template("d", "run", withMemory("1Ki")) } });
        await stage.create("statefulsets", "s", replicated("s", 1, "run", { template: template("s", "run", withMemory("1Ki")) }));
        await waitForStatus(stage, "daemonsets", "d", { numberAvailable: 3 });
        await waitForStatus(stage, "statefulsets", "s", { readyReplicas: 1 });
      },
      async "a DaemonSet gets a new revision, but keeps its pods"(stage) {
        await stage.patch("daemonsets", "d", rewritten);
        await stage.untilCount("controllerrevisions", 3);
      },
      async "a StatefulSet replaces its pods"(stage) {
        await stage.patch("statefulsets", "s", rewritten);
        await stage.until("the pod is replaced", async () => {
          const pod = await stage.api.find(stage.path("pods", "s-0"));
          return pod?.spec.containers[0].resources.requests.memory === "1024";
        });
        await waitForStatus(stage, "statefulsets", "s", { readyReplicas: 1 });
      },
    },
  },
];
