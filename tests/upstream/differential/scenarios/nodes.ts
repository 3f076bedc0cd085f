import type { Scenario } from "../scenario.ts";
import { nodeObject } from "../side.ts";
import { buildReplicatedSpec, waitForStatus } from "./templates.ts";

/**
 * Tolerations with a short time limit for the two taints that unreachable and NotReady nodes get.
 */
const shortTolerations = ["not-ready", "unreachable"].map((name) => ({
  key: `node.kubernetes.io/${name}`,
  operator: "Exists",
  effect: "NoExecute",
  tolerationSeconds: 2,
}));

export const NODES_THAT_FAIL: Scenario[] = [
  {
    name: "node: silent, back, gone",
    serial: true,
    steps: {
      async "pods on a node of their own"(ctx) {
        const labels = { scenario: ctx.namespace, own: "yes" };
        await ctx.api.post("api/v1/nodes", nodeObject("n9", { labels }));
        const spec = { nodeSelector: { own: "yes" }, tolerations: shortTolerations };
        const body = buildReplicatedSpec("d", 2);
        Object.assign(body.spec.template.spec, spec);
        await ctx.create("replicasets", "d", body);
        await waitForStatus(ctx, "replicasets", "d", { readyReplicas: 2 });
      },
      async "unreachable: its pods are evicted"(ctx) {
        ctx.side.kubelet.silent.add("n9");
        await ctx.untilCondition("nodes", "n9", "Ready", "Unknown");
        await ctx.until(
          "its pods are terminating",
          async () =>
            (await ctx.list("pods")).filter(({ metadata }) => metadata.deletionTimestamp).length ===
            2,
        );
      },
      async "not ready"(ctx) {
        ctx.side.kubelet.silent.delete("n9");
        const time = new Date().toISOString().replace(/\.\d+/, "");
        const ready = {
          type: "Ready",
          status: "False",
          reason: "KubeletNotReady",
          lastHeartbeatTime: time,
          lastTransitionTime: time,
        };
        await ctx.patch("nodes/status", "n9", { status: { conditions: [ready] } });
        await ctx.until("its taint", async () =>
          ((await ctx.get("nodes", "n9")).spec.taints ?? []).some(({ key }: { key: string }) =>
            key.endsWith("not-ready"),
          ),
        );
      },
      async "ready again"(ctx) {
        const time = new Date().toISOString().replace(/\.\d+/, "");
        const ready = {
          type: "Ready",
          status: "True",
          reason: "KubeletReady",
          lastHeartbeatTime: time,
          lastTransitionTime: time,
        };
        await ctx.patch("nodes/status", "n9", { status: { conditions: [ready] } });
        await waitForStatus(ctx, "replicasets", "d", { readyReplicas: 2 });
      },
      async unschedulable(ctx) {
        await ctx.patch("nodes", "n9", { spec: { unschedulable: true } });
        await ctx.until(
          "its taint",
          async () => ((await ctx.get("nodes", "n9")).spec.taints ?? []).length === 1,
        );
      },
      async "deleted: orphaned pods are garbage collected"(ctx) {
        await ctx.remove("nodes", "n9");
        await ctx.until(
          "new pods wait",
          async () => (await ctx.list("pods")).every(({ spec }) => !spec.nodeName),
          120_000,
        );
      },
    },
  },
];
