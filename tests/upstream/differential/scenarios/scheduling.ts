import type { Scenario, Stage } from "../scenario.ts";
import { NODES } from "../side.ts";
import { HOST, on, podOf, requesting, waitUntilRunning, waitUntilUnschedulable } from "./pods.ts";

const refusal = (name: string, spec: () => object) => async (stage: Stage) => {
  await stage.create("pods", name, podOf(spec()));
  await waitUntilUnschedulable(stage, name);
};
const required = (kind: string, app: string) => ({
  affinity: {
    [kind]: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: HOST, labelSelector: { matchLabels: { app } } }] },
  },
});
const spread = (app: string, whenUnsatisfiable: string) => ({
  topologySpreadConstraints: [{ maxSkew: 1, topologyKey: HOST, whenUnsatisfiable, labelSelector: { matchLabels: { app } } }],
});

export const SCHEDULING: Scenario[] = [
  {
    name: "scheduler: why a pod fits nowhere",
    serial: true,
    comparesNodes: true,
    steps: {
      "too much cpu": refusal("cpu", () => requesting("5")),
      "an unknown resource": refusal("gpu", () => ({
        containers: [{ name: "c", image: "run", resources: { limits: { "example.com/gpu": "1" } } }],
      })),
      "too much of several": refusal("both", () => ({
        containers: [{ name: "c", image: "run", resources: { requests: { cpu: "5", memory: "9Gi" } } }],
      })),
      "node selector": refusal("selector", () => ({ nodeSelector: { disk: "ssd" } })),
      "affinity to a pod that isn't there": refusal("affinity", () => required("podAffinity", "nobody")),
      async "a port that is taken"(stage) {
        const spec = { containers: [{ name: "c", image: "run", ports: [{ containerPort: 80, hostPort: 8080 }] }] };
        for (const node of NODES) {
          await stage.create("pods", `port-${node}`, podOf({ ...spec, ...on(node) }));
          await waitUntilRunning(stage, `port-${node}`);
        }
        await stage.create("pods", "port", podOf(spec));
        await waitUntilUnschedulable(stage, "port");
      },
      async "pod anti-affinity"(stage) {
        const away = required("podAntiAffinity", "a");
        for (const node of NODES) {
          await stage.create("pods", `away-${node}`, podOf({ ...away, ...on(node) }, { app: "a" }));
          await waitUntilRunning(stage, `away-${node}`);
        }
        await stage.create("pods", "away", podOf(away, { app: "a" }));
        await waitUntilUnschedulable(stage, "away");
        await stage.create("pods", "unwanted", podOf({}, { app: "a" }));
        await waitUntilUnschedulable(stage, "unwanted");
      },
      async "spread where there is no room"(stage) {
        await stage.create("pods", "spread-n1", podOf(on("n1"), { app: "s" }));
        await stage.create("pods", "full-n2", podOf(requesting("3", on("n2"))));
        await stage.create("pods", "full-n3", podOf(requesting("3", on("n3"))));
        for (const name of ["spread-n1", "full-n2", "full-n3"]) await waitUntilRunning(stage, name);
        await stage.create("pods", "spread", podOf({ ...requesting("2"), ...spread("s", "DoNotSchedule") }, { app: "s" }));
        await waitUntilUnschedulable(stage, "spread");
      },
      "a claim that isn't there": refusal("claim", () => ({ volumes: [{ name: "v", persistentVolumeClaim: { claimName: "no" } }] })),
      async "an unbound claim"(stage) {
        const spec = { accessModes: ["ReadWriteOnce"], storageClassName: "", resources: { requests: { storage: "1Gi" } } };
        await stage.create("persistentvolumeclaims", "waits", { spec });
        await stage.create("pods", "unbound", podOf({ volumes: [{ name: "v", persistentVolumeClaim: { claimName: "waits" } }] }));
        await waitUntilUnschedulable(stage, "unbound");
      },
      async "taints and an unschedulable node, each for its own reason"(stage) {
        // Both sides retry waiting pods at different times, so their events could describe different states of the nodes. The waiting
        // ones go first, since the others make room for them.
        const pods = await stage.list("pods");
        for (const { metadata } of pods.filter(({ spec }) => !spec.nodeName)) await stage.remove("pods", metadata.name);
        for (const { metadata } of pods.filter(({ spec }) => spec.nodeName)) await stage.remove("pods", metadata.name);
        await stage.untilCount("pods", 0);
        await stage.patch("nodes", "n1", { spec: { taints: [{ key: "a", value: "b", effect: "NoSchedule" }] } });
        await stage.patch("nodes", "n2", { spec: { unschedulable: true } });
        await stage.until("n2 has its taint", async () => (await stage.get("nodes", "n2")).spec.taints?.length === 1);
        await stage.create("pods", "mixed", podOf(requesting("5")));
        await waitUntilUnschedulable(stage, "mixed");
      },
      async "free again, but for one that waits for a label"(stage) {
        await stage.remove("pods", "mixed");
        await stage.patch("nodes", "n1", { spec: { taints: null } });
        await stage.patch("nodes", "n2", { spec: { unschedulable: null } });
        await stage.until("n2 has no taint", async () => !(await stage.get("nodes", "n2")).spec.taints?.length);
        await stage.create("pods", "selector", podOf({ nodeSelector: { disk: "ssd" } }));
        await waitUntilUnschedulable(stage, "selector");
        await stage.patch("nodes", "n3", { metadata: { labels: { disk: "ssd" } } });
        await waitUntilRunning(stage, "selector");
        await stage.patch("nodes", "n3", { metadata: { labels: { disk: null } } });
      },
    },
  },
  {
    name: "scheduler: which node",
    serial: true,
    comparesNodes: true,
    steps: {
      async "the least allocated"(stage) {
        await stage.create("pods", "on1", podOf(requesting("3", on("n1"))));
        await stage.create("pods", "on2", podOf(requesting("2", on("n2"))));
        await waitUntilRunning(stage, "on1");
        await waitUntilRunning(stage, "on2");
        await stage.create("pods", "free", podOf(requesting("500m")));
        await waitUntilRunning(stage, "free");
      },
      async "the preferred one, though it is full"(stage) {
        const preference = { matchExpressions: [{ key: HOST, operator: "In", values: ["n1"] }] };
        const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] };
        await stage.create("pods", "preferred", podOf(requesting("100m", { affinity: { nodeAffinity } }), { app: "preferred" }));
        await waitUntilRunning(stage, "preferred");
      },
      async "preferred pod affinity"(stage) {
        const term = (app: string) => ({ weight: 100, podAffinityTerm: { topologyKey: HOST, labelSelector: { matchLabels: { app } } } });
        const podAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [term("preferred")] };
        await stage.create("pods", "friend", podOf(requesting("100m", { affinity: { podAffinity } })));
        await waitUntilRunning(stage, "friend");
      },
      async "spread evenly"(stage) {
        for (const name of ["s1", "s2", "s3"]) {
          await stage.create("pods", name, podOf({ ...requesting("100m"), ...spread("s", "DoNotSchedule") }, { app: "s" }));
          await waitUntilRunning(stage, name);
        }
      },
      async PreferNoSchedule(stage) {
        await stage.patch("nodes", "n3", { spec: { taints: [{ key: "a", value: "b", effect: "PreferNoSchedule" }] } });
        await stage.create("pods", "soft", podOf(requesting("100m")));
        await waitUntilRunning(stage, "soft");
        await stage.patch("nodes", "n3", { spec: { taints: null } });
      },
    },
  },
  {
    name: "scheduler: preemption",
    serial: true,
    comparesNodes: true,
    steps: {
      async "nodes full of low-priority pods"(stage) {
        await stage.create("priorityclasses", "high", { value: 1000 });
        await stage.create("priorityclasses", "proud", { value: 1000, preemptionPolicy: "Never" });
        await stage.create("priorityclasses", "middle", { value: 10 });
        for (const node of ["n1", "n2", "n3"]) {
          const priority = node === "n2" ? {} : { priorityClassName: "middle" };
          await stage.create("pods", `low-${node}`, podOf(requesting("3", { ...on(node), ...priority })));
          await waitUntilRunning(stage, `low-${node}`);
        }
      },
      async "a pod that never preempts"(stage) {
        await stage.create("pods", "patient", podOf(requesting("3500m", { priorityClassName: "proud" })));
        await waitUntilUnschedulable(stage, "patient");
        await stage.remove("pods", "patient");
      },
      async "the lowest priority is preempted"(stage) {
        await stage.create("pods", "high", podOf(requesting("3", { priorityClassName: "high" })));
        await waitUntilRunning(stage, "high");
        await stage.untilGone("pods", "low-n2");
      },
      async "preemption doesn't help"(stage) {
        await stage.create("pods", "giant", podOf(requesting("5", { priorityClassName: "high" })));
        await waitUntilUnschedulable(stage, "giant");
        for (const name of ["high", "proud", "middle"]) await stage.remove("priorityclasses", name);
      },
    },
  },
];
