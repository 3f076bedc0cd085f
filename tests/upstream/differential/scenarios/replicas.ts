import type { Json } from "../api.ts";
import type { Scenario } from "../scenario.ts";
import { replicated, template, waitForStatus } from "./templates.ts";

const RS = "replicasets";
const RC = "replicationcontrollers";
const ready = (replicas: number) => ({ replicas, readyReplicas: replicas, availableReplicas: replicas });
const lone = (app: string) => ({ ...template(app), metadata: { labels: { app } } });

export const REPLICAS: Scenario[] = [
  {
    name: "replica set: adopts, releases, scales, orphans",
    steps: {
      async "adopts a pod that was there"(stage) {
        await stage.create("pods", "early", lone("r"));
        await stage.untilStatus("pods", "early", { phase: "Running" });
        await stage.create(RS, "r", replicated("r", 3));
        await waitForStatus(stage, RS, "r", ready(3));
      },
      async "a pod that loses its label"(stage) {
        await stage.patch("pods", "early", { metadata: { labels: { app: "free" } } });
        await stage.untilCount("pods", 4);
        await waitForStatus(stage, RS, "r", ready(3));
      },
      async "a pod too many"(stage) {
        await stage.create("pods", "extra", { ...lone("r"), spec: { ...lone("r").spec, schedulerName: "none" } });
        await stage.untilGone("pods", "extra");
      },
      async "scaled down"(stage) {
        await stage.patch(RS, "r", { spec: { replicas: 1 } });
        await waitForStatus(stage, RS, "r", ready(1));
      },
      async "deleted, orphaning its pods"(stage) {
        await stage.remove(RS, "r", { propagationPolicy: "Orphan" });
        await stage.untilGone(RS, "r");
      },
      async "adopted by the next"(stage) {
        await stage.create(RS, "r2", replicated("r", 1));
        await waitForStatus(stage, RS, "r2", ready(1));
      },
    },
  },
  {
    name: "replica set: pods that a quota or a policy refuses",
    steps: {
      async "the quota is exceeded"(stage) {
        await stage.create("resourcequotas", "q", { spec: { hard: { pods: "1" } } });
        await stage.until("the quota is counted", async () => (await stage.get("resourcequotas", "q")).status?.used?.pods === "0");
        await stage.create(RS, "r", replicated("r", 2));
        await stage.untilCondition(RS, "r", "ReplicaFailure");
      },
      async "scaled down to fit the quota"(stage) {
        await stage.patch(RS, "r", { spec: { replicas: 1 } });
        await waitForStatus(stage, RS, "r", ready(1));
      },
    },
  },
  {
    name: "replication controller",
    steps: {
      async create(stage) {
        await stage.create(RC, "c", { spec: { replicas: 2, template: template("c") } });
        await waitForStatus(stage, RC, "c", ready(2));
      },
      async "a pod that fails is replaced"(stage) {
        const before = await stage.list("pods");
        const [pod] = before;
        const isNew = (each: Json) => before.every((old) => old.metadata.uid !== each.metadata.uid);
        await stage.patch("pods/status", pod.metadata.name, { status: { phase: "Failed" } });
        await stage.until("another pod", async () => (await stage.list("pods")).some((each) => isNew(each)));
        await waitForStatus(stage, RC, "c", ready(2));
      },
      async "deleted in the foreground"(stage) {
        await stage.remove(RC, "c", { propagationPolicy: "Foreground" });
        await stage.untilGone(RC, "c");
      },
    },
  },
];
