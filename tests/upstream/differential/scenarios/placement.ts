import type { Scenario } from "../scenario.ts";
import { HOST, on, podOf, requesting, waitUntilRunning, waitUntilUnschedulable } from "./pods.ts";
import { replicated, waitForStatus } from "./templates.ts";

const spread = (app: string, more: object) => ({
  topologySpreadConstraints: [
    { maxSkew: 1, topologyKey: HOST, whenUnsatisfiable: "DoNotSchedule", labelSelector: { matchLabels: { app } }, ...more },
  ],
});

export const PLACEMENT: Scenario[] = [
  {
    name: "scheduler: gates",
    steps: {
      async "gated: no scheduling attempt"(stage) {
        const schedulingGates = [{ name: "example.com/one" }, { name: "example.com/two" }];
        await stage.create("pods", "p", podOf({ schedulingGates }));
        await stage.untilCondition("pods", "p", "PodScheduled", "False");
      },
      async "one of two opens"(stage) {
        await stage.patch("pods", "p", { spec: { schedulingGates: [{ name: "example.com/two" }] } });
      },
      async "all open"(stage) {
        await stage.patch("pods", "p", { spec: { schedulingGates: null } });
        await waitUntilRunning(stage, "p");
      },
    },
  },
  {
    name: "scheduler: spreading among some nodes",
    serial: true,
    comparesNodes: true,
    steps: {
      async "a tainted node counts, so there is no room"(stage) {
        await stage.patch("nodes", "n3", { spec: { taints: [{ key: "a", value: "b", effect: "NoSchedule" }] } });
        // The second node is fuller, so that there is only one best node for the next pods.
        for (const [node, cpu] of [
          ["n1", "1"],
          ["n2", "2"],
        ] as const) {
          await stage.create("pods", `first-${node}`, podOf(requesting(cpu, on(node)), { app: "s" }));
          await waitUntilRunning(stage, `first-${node}`);
        }
        await stage.create("pods", "strict", podOf(spread("s", {}), { app: "s" }));
        await waitUntilUnschedulable(stage, "strict");
      },
      async "it doesn't count"(stage) {
        await stage.create("pods", "honors", podOf({ ...requesting("1"), ...spread("s", { nodeTaintsPolicy: "Honor" }) }, { app: "s" }));
        await waitUntilRunning(stage, "honors");
      },
      async "nodes that the selector excludes do count"(stage) {
        const policy = { nodeAffinityPolicy: "Ignore" };
        await stage.create("pods", "ignores", podOf({ ...on("n1"), ...spread("s", policy) }, { app: "s" }));
        await waitUntilUnschedulable(stage, "ignores");
      },
      async "fewer domains than minDomains"(stage) {
        await stage.create("pods", "m1", podOf({ ...on("n1"), ...spread("m", { minDomains: 2 }) }, { app: "m" }));
        await waitUntilRunning(stage, "m1");
        await stage.create("pods", "m2", podOf({ ...on("n1"), ...spread("m", { minDomains: 2 }) }, { app: "m" }));
        await waitUntilUnschedulable(stage, "m2");
        await stage.patch("nodes", "n3", { spec: { taints: null } });
      },
      async matchLabelKeys(stage) {
        const body = replicated("t", 3);
        Object.assign(body.spec.template.spec, spread("t", { matchLabelKeys: ["pod-template-hash"] }));
        await stage.create("deployments", "t", body);
        await waitForStatus(stage, "deployments", "t", { readyReplicas: 3 });
      },
    },
  },
];
