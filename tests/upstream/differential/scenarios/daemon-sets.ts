import type { Scenario } from "../scenario.ts";
import { nodeObject } from "../side.ts";
import { newImage, selector, stamped, template, waitForStatus } from "./templates.ts";

const DS = "daemonsets";
const spec = (app: string, more: object = {}, pod: object = {}) => ({
  spec: { selector: selector(app), template: template(app, "run", pod), ...more },
});
const all = (count: number) => ({
  desiredNumberScheduled: count,
  currentNumberScheduled: count,
  numberReady: count,
  updatedNumberScheduled: count,
  numberAvailable: count,
});

export const DAEMON_SETS: Scenario[] = [
  {
    name: "daemon set: updates, OnDelete, node selector",
    serial: true,
    steps: {
      async create(stage) {
        await stage.create(DS, "d", spec("d"));
        await waitForStatus(stage, DS, "d", all(3));
      },
      async "another template"(stage) {
        await stage.patch(DS, "d", stamped("2"));
        await waitForStatus(stage, DS, "d", all(3));
      },
      async "one that never gets ready"(stage) {
        await stage.patch(DS, "d", newImage("unready"));
        await waitForStatus(stage, DS, "d", { numberReady: 2, updatedNumberScheduled: 1 });
      },
      async "rolled back"(stage) {
        await stage.patch(DS, "d", newImage("run"));
        await waitForStatus(stage, DS, "d", all(3));
      },
      async maxSurge(stage) {
        await stage.patch(DS, "d", { spec: { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } } });
        await stage.patch(DS, "d", stamped("3"));
        await waitForStatus(stage, DS, "d", all(3));
      },
      async "the old one stays if the new one never gets ready"(stage) {
        const onlyOnOne = { spec: { template: { spec: { nodeSelector: { "kubernetes.io/hostname": "n1" } } } } };
        await stage.patch(DS, "d", onlyOnOne);
        await waitForStatus(stage, DS, "d", all(1));
        // The status is complete as soon as the new pod is ready. The next step must also wait until the old ones are gone.
        await stage.untilCount("pods", 1);
        // The status describes a node's oldest pod. Of two pods from the same second, the random names would decide which that is.
        const [old] = await stage.list("pods");
        await stage.until("the next second", async () => Date.now() >= Date.parse(old.metadata.creationTimestamp) + 1_000);
        await stage.patch(DS, "d", newImage("unready"));
        await stage.untilCount("pods", 2);
      },
      async OnDelete(stage) {
        await stage.remove(DS, "d");
        await stage.untilCount("pods", 0);
        await stage.create(
          DS,
          "o",
          spec("o", { updateStrategy: { type: "OnDelete" } }, { nodeSelector: { "kubernetes.io/hostname": "n1" } }),
        );
        await waitForStatus(stage, DS, "o", all(1));
        await stage.patch(DS, "o", stamped("2"));
        await waitForStatus(stage, DS, "o", { numberReady: 1, updatedNumberScheduled: 0 });
      },
      async "a pod fails"(stage) {
        const [pod] = await stage.api.list(`${stage.path("pods")}?labelSelector=app%3Do`);
        await stage.patch("pods/status", pod.metadata.name, { status: { phase: "Failed" } });
        await waitForStatus(stage, DS, "o", all(1));
      },
    },
  },
  {
    name: "daemon set: nodes that come, go and are tainted",
    serial: true,
    steps: {
      async "a node is added"(stage) {
        await stage.create(DS, "d", spec("d"));
        await waitForStatus(stage, DS, "d", all(3));
        await stage.api.post("api/v1/nodes", nodeObject("n4", { labels: { scenario: stage.namespace } }));
        await waitForStatus(stage, DS, "d", all(4));
      },
      async NoSchedule(stage) {
        await stage.patch("nodes", "n4", { spec: { taints: [{ key: "a", value: "b", effect: "NoSchedule" }] } });
        // Upstream doesn't resync a DaemonSet unless the taint adds or removes a pod.
        await stage.patch(DS, "d", { metadata: { labels: { look: "again" } } });
        await waitForStatus(stage, DS, "d", { desiredNumberScheduled: 3, currentNumberScheduled: 3, numberMisscheduled: 1 });
      },
      async NoExecute(stage) {
        await stage.patch("nodes", "n4", { spec: { taints: [{ key: "a", value: "b", effect: "NoExecute" }] } });
        await waitForStatus(stage, DS, "d", { desiredNumberScheduled: 3, currentNumberScheduled: 3, numberMisscheduled: 0 });
      },
      async "unschedulable is tolerated"(stage) {
        await stage.patch("nodes", "n4", { spec: { taints: null, unschedulable: true } });
        await waitForStatus(stage, DS, "d", all(4));
      },
      async "the node is deleted"(stage) {
        await stage.remove("nodes", "n4");
        // Upstream resyncs the DaemonSet when the node's pod is garbage collected, which takes more than a minute.
        await stage.until("its pod is collected", async () => (await stage.list("pods")).length === 3, 150_000);
        await waitForStatus(stage, DS, "d", all(3));
      },
    },
  },
];
