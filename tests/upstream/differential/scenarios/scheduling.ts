import type { Scenario, ScenarioContext } from "../scenario.ts";
import { NODES } from "../side.ts";
import {
  buildPod,
  HOST,
  on,
  requesting,
  waitUntilRunning,
  waitUntilUnschedulable,
} from "./pods.ts";

const unschedulableCase = (name: string, spec: () => object) => async (ctx: ScenarioContext) => {
  await ctx.create("pods", name, buildPod(spec()));
  await waitUntilUnschedulable(ctx, name);
};
const required = (kind: string, app: string) => ({
  affinity: {
    [kind]: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: HOST, labelSelector: { matchLabels: { app } } },
      ],
    },
  },
});
const spread = (app: string, whenUnsatisfiable: string) => ({
  topologySpreadConstraints: [
    { maxSkew: 1, topologyKey: HOST, whenUnsatisfiable, labelSelector: { matchLabels: { app } } },
  ],
});

export const SCHEDULING: Scenario[] = [
  {
    name: "scheduler: why a pod fits nowhere",
    serial: true,
    comparesNodes: true,
    steps: {
      "too much cpu": unschedulableCase("cpu", () => requesting("5")),
      "an unknown resource": unschedulableCase("gpu", () => ({
        containers: [
          { name: "c", image: "run", resources: { limits: { "example.com/gpu": "1" } } },
        ],
      })),
      "too much of several": unschedulableCase("both", () => ({
        containers: [
          { name: "c", image: "run", resources: { requests: { cpu: "5", memory: "9Gi" } } },
        ],
      })),
      "node selector": unschedulableCase("selector", () => ({ nodeSelector: { disk: "ssd" } })),
      "affinity to a pod that isn't there": unschedulableCase("affinity", () =>
        required("podAffinity", "nobody"),
      ),
      async "a port that is taken"(ctx) {
        const spec = {
          containers: [{ name: "c", image: "run", ports: [{ containerPort: 80, hostPort: 8080 }] }],
        };
        for (const node of NODES) {
          await ctx.create("pods", `port-${node}`, buildPod({ ...spec, ...on(node) }));
          await waitUntilRunning(ctx, `port-${node}`);
        }
        await ctx.create("pods", "port", buildPod(spec));
        await waitUntilUnschedulable(ctx, "port");
      },
      async "pod anti-affinity"(ctx) {
        const away = required("podAntiAffinity", "a");
        for (const node of NODES) {
          await ctx.create(
            "pods",
            `away-${node}`,
            buildPod({ ...away, ...on(node) }, { app: "a" }),
          );
          await waitUntilRunning(ctx, `away-${node}`);
        }
        await ctx.create("pods", "away", buildPod(away, { app: "a" }));
        await waitUntilUnschedulable(ctx, "away");
        await ctx.create("pods", "unwanted", buildPod({}, { app: "a" }));
        await waitUntilUnschedulable(ctx, "unwanted");
      },
      async "spread where there is no room"(ctx) {
        await ctx.create("pods", "spread-n1", buildPod(on("n1"), { app: "s" }));
        await ctx.create("pods", "full-n2", buildPod(requesting("3", on("n2"))));
        await ctx.create("pods", "full-n3", buildPod(requesting("3", on("n3"))));
        for (const name of ["spread-n1", "full-n2", "full-n3"]) await waitUntilRunning(ctx, name);
        await ctx.create(
          "pods",
          "spread",
          buildPod({ ...requesting("2"), ...spread("s", "DoNotSchedule") }, { app: "s" }),
        );
        await waitUntilUnschedulable(ctx, "spread");
      },
      "a claim that isn't there": unschedulableCase("claim", () => ({
        volumes: [{ name: "v", persistentVolumeClaim: { claimName: "no" } }],
      })),
      async "an unbound claim"(ctx) {
        const spec = {
          accessModes: ["ReadWriteOnce"],
          storageClassName: "",
          resources: { requests: { storage: "1Gi" } },
        };
        await ctx.create("persistentvolumeclaims", "waits", { spec });
        await ctx.create(
          "pods",
          "unbound",
          buildPod({ volumes: [{ name: "v", persistentVolumeClaim: { claimName: "waits" } }] }),
        );
        await waitUntilUnschedulable(ctx, "unbound");
      },
      async "taints and an unschedulable node, each for its own reason"(ctx) {
        // Both sides retry waiting pods at different times, so their events could describe
        // different states of the nodes. The waiting ones go first, since the others make room for
        // them.
        const pods = await ctx.list("pods");
        for (const { metadata } of pods.filter(({ spec }) => !spec.nodeName)) {
          await ctx.remove("pods", metadata.name);
        }
        for (const { metadata } of pods.filter(({ spec }) => spec.nodeName)) {
          await ctx.remove("pods", metadata.name);
        }
        await ctx.untilCount("pods", 0);
        await ctx.patch("nodes", "n1", {
          spec: { taints: [{ key: "a", value: "b", effect: "NoSchedule" }] },
        });
        await ctx.patch("nodes", "n2", { spec: { unschedulable: true } });
        await ctx.until(
          "n2 has its taint",
          async () => (await ctx.get("nodes", "n2")).spec.taints?.length === 1,
        );
        await ctx.create("pods", "mixed", buildPod(requesting("5")));
        await waitUntilUnschedulable(ctx, "mixed");
      },
      async "free again, but for one that waits for a label"(ctx) {
        await ctx.remove("pods", "mixed");
        await ctx.patch("nodes", "n1", { spec: { taints: null } });
        await ctx.patch("nodes", "n2", { spec: { unschedulable: null } });
        await ctx.until(
          "n2 has no taint",
          async () => !(await ctx.get("nodes", "n2")).spec.taints?.length,
        );
        await ctx.create("pods", "selector", buildPod({ nodeSelector: { disk: "ssd" } }));
        await waitUntilUnschedulable(ctx, "selector");
        await ctx.patch("nodes", "n3", { metadata: { labels: { disk: "ssd" } } });
        await waitUntilRunning(ctx, "selector");
        await ctx.patch("nodes", "n3", { metadata: { labels: { disk: null } } });
      },
    },
  },
  {
    name: "scheduler: which node",
    serial: true,
    comparesNodes: true,
    steps: {
      async "the least allocated"(ctx) {
        await ctx.create("pods", "on1", buildPod(requesting("3", on("n1"))));
        await ctx.create("pods", "on2", buildPod(requesting("2", on("n2"))));
        await waitUntilRunning(ctx, "on1");
        await waitUntilRunning(ctx, "on2");
        await ctx.create("pods", "free", buildPod(requesting("500m")));
        await waitUntilRunning(ctx, "free");
      },
      async "the preferred one, though it is full"(ctx) {
        const preference = { matchExpressions: [{ key: HOST, operator: "In", values: ["n1"] }] };
        const nodeAffinity = {
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }],
        };
        await ctx.create(
          "pods",
          "preferred",
          buildPod(requesting("100m", { affinity: { nodeAffinity } }), { app: "preferred" }),
        );
        await waitUntilRunning(ctx, "preferred");
      },
      async "preferred pod affinity"(ctx) {
        const term = (app: string) => ({
          weight: 100,
          podAffinityTerm: { topologyKey: HOST, labelSelector: { matchLabels: { app } } },
        });
        const podAffinity = {
          preferredDuringSchedulingIgnoredDuringExecution: [term("preferred")],
        };
        await ctx.create(
          "pods",
          "friend",
          buildPod(requesting("100m", { affinity: { podAffinity } })),
        );
        await waitUntilRunning(ctx, "friend");
      },
      async "spread evenly"(ctx) {
        for (const name of ["s1", "s2", "s3"]) {
          await ctx.create(
            "pods",
            name,
            buildPod({ ...requesting("100m"), ...spread("s", "DoNotSchedule") }, { app: "s" }),
          );
          await waitUntilRunning(ctx, name);
        }
      },
      async PreferNoSchedule(ctx) {
        await ctx.patch("nodes", "n3", {
          spec: { taints: [{ key: "a", value: "b", effect: "PreferNoSchedule" }] },
        });
        await ctx.create("pods", "soft", buildPod(requesting("100m")));
        await waitUntilRunning(ctx, "soft");
        await ctx.patch("nodes", "n3", { spec: { taints: null } });
      },
    },
  },
  {
    name: "scheduler: preemption",
    serial: true,
    comparesNodes: true,
    steps: {
      async "nodes full of low-priority pods"(ctx) {
        await ctx.create("priorityclasses", "high", { value: 1000 });
        await ctx.create("priorityclasses", "proud", { value: 1000, preemptionPolicy: "Never" });
        await ctx.create("priorityclasses", "middle", { value: 10 });
        for (const node of ["n1", "n2", "n3"]) {
          const priority = node === "n2" ? {} : { priorityClassName: "middle" };
          await ctx.create(
            "pods",
            `low-${node}`,
            buildPod(requesting("3", { ...on(node), ...priority })),
          );
          await waitUntilRunning(ctx, `low-${node}`);
        }
      },
      async "a pod that never preempts"(ctx) {
        await ctx.create(
          "pods",
          "patient",
          buildPod(requesting("3500m", { priorityClassName: "proud" })),
        );
        await waitUntilUnschedulable(ctx, "patient");
        await ctx.remove("pods", "patient");
      },
      async "the lowest priority is preempted"(ctx) {
        await ctx.create("pods", "high", buildPod(requesting("3", { priorityClassName: "high" })));
        await waitUntilRunning(ctx, "high");
        await ctx.waitForDeletion("pods", "low-n2");
      },
      async "preemption doesn't help"(ctx) {
        await ctx.create("pods", "giant", buildPod(requesting("5", { priorityClassName: "high" })));
        await waitUntilUnschedulable(ctx, "giant");
        for (const name of ["high", "proud", "middle"]) await ctx.remove("priorityclasses", name);
      },
    },
  },
];
