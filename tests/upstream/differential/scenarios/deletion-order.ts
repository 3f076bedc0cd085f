// Scenarios about which pods a controller deletes when it has too many.
import type { Scenario, Stage } from "../scenario.ts";
import { on, podOf, waitUntilRunning } from "./pods.ts";
import { replicated, template, waitForStatus } from "./templates.ts";

const readySince = (stage: Stage, name: string, lastTransitionTime: string) =>
  stage.patch("pods/status", name, { status: { conditions: [{ type: "Ready", status: "True", lastTransitionTime }] } });

export const DELETION_ORDER: Scenario[] = [
  {
    name: "deletion order: a replica set without an owner",
    comparesNodes: true,
    steps: {
      async "two old pods share a node"(stage) {
        for (const [name, node] of Object.entries({ old1: "n1", old2: "n1", young: "n2" })) {
          await stage.create("pods", name, podOf(on(node), { app: "r" }));
          await waitUntilRunning(stage, name);
          if (name !== "young") await readySince(stage, name, "2020-01-01T00:00:00Z");
        }
        await stage.create("replicasets", "r", replicated("r", 3));
        await waitForStatus(stage, "replicasets", "r", { readyReplicas: 3 });
      },
      async "scaled down"(stage) {
        await stage.patch("replicasets", "r", { spec: { replicas: 2 } });
        await stage.untilCount("pods", 2);
      },
    },
  },
  {
    name: "deletion order: a job whose pods have a deletion cost",
    steps: {
      async "the oldest pod is the cheapest"(stage) {
        const spec = {
          completionMode: "Indexed",
          completions: 3,
          parallelism: 3,
          template: template("j", "run", { restartPolicy: "Never" }),
        };
        await stage.create("jobs", "j", { spec });
        await stage.untilStatus("jobs", "j", { ready: 3 });
        for (const { metadata } of await stage.list("pods")) {
          const index = metadata.annotations["batch.kubernetes.io/job-completion-index"];
          await readySince(stage, metadata.name, `2020-01-01T00:00:0${index}Z`);
          await stage.patch("pods", metadata.name, { metadata: { annotations: { "controller.kubernetes.io/pod-deletion-cost": index } } });
        }
      },
      async "lower parallelism"(stage) {
        await stage.patch("jobs", "j", { spec: { parallelism: 2 } });
        await stage.untilCount("pods", 2);
      },
    },
  },
];
