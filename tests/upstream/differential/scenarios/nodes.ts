import type { Scenario } from "../scenario.ts";
import { nodeObject } from "../side.ts";
import { replicated, waitForStatus } from "./templates.ts";

/** Tolerations with a short time limit for the two taints that silent and unready nodes get. */
const brief = ["not-ready", "unreachable"].map((name) => ({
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
      async "pods on a node of their own"(stage) {
        const labels = { scenario: stage.namespace, own: "yes" };
        await stage.api.post("api/v1/nodes", nodeObject("n9", { labels }));
        const spec = { nodeSelector: { own: "yes" }, tolerations: brief };
        const body = replicated("d", 2);
        Object.assign(body.spec.template.spec, spec);
        await stage.create("replicasets", "d", body);
        await waitForStatus(stage, "replicasets", "d", { readyReplicas: 2 });
      },
      async "unreachable: its pods are evicted"(stage) {
        stage.side.kubelet.silent.add("n9");
        await stage.untilCondition("nodes", "n9", "Ready", "Unknown");
        await stage.until(
          "its pods are terminating",
          async () => (await stage.list("pods")).filter(({ metadata }) => metadata.deletionTimestamp).length === 2,
        );
      },
      async "not ready"(stage) {
        stage.side.kubelet.silent.delete("n9");
        const time = new Date().toISOString().replace(/\.\d+/, "");
        const ready = { type: "Ready", status: "False", reason: "KubeletNotReady", lastHeartbeatTime: time, lastTransitionTime: time };
        await stage.patch("nodes/status", "n9", { status: { conditions: [ready] } });
        await stage.until("its taint", async () =>
          ((await stage.get("nodes", "n9")).spec.taints ?? []).some(({ key }: { key: string }) => key.endsWith("not-ready")),
        );
      },
      async "ready again"(stage) {
        const time = new Date().toISOString().replace(/\.\d+/, "");
        const ready = { type: "Ready", status: "True", reason: "KubeletReady", lastHeartbeatTime: time, lastTransitionTime: time };
        await stage.patch("nodes/status", "n9", { status: { conditions: [ready] } });
        await waitForStatus(stage, "replicasets", "d", { readyReplicas: 2 });
      },
      async unschedulable(stage) {
        await stage.patch("nodes", "n9", { spec: { unschedulable: true } });
        await stage.until("its taint", async () => ((await stage.get("nodes", "n9")).spec.taints ?? []).length === 1);
      },
      async "deleted: orphaned pods are garbage collected"(stage) {
        await stage.remove("nodes", "n9");
        await stage.until("new pods wait", async () => (await stage.list("pods")).every(({ spec }) => !spec.nodeName), 120_000);
      },
    },
  },
];
