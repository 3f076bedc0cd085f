import type { Scenario } from "../scenario.ts";
import { nodeObject } from "../side.ts";
import { newImage, selector, template, templateChange, waitForStatus } from "./templates.ts";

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
      async create(ctx) {
        await ctx.create(DS, "d", spec("d"));
        await waitForStatus(ctx, DS, "d", all(3));
      },
      async "another template"(ctx) {
        await ctx.patch(DS, "d", templateChange("2"));
        await waitForStatus(ctx, DS, "d", all(3));
      },
      async "one that never gets ready"(ctx) {
        await ctx.patch(DS, "d", newImage("unready"));
        await waitForStatus(ctx, DS, "d", { numberReady: 2, updatedNumberScheduled: 1 });
      },
      async "rolled back"(ctx) {
        await ctx.patch(DS, "d", newImage("run"));
        await waitForStatus(ctx, DS, "d", all(3));
      },
      async maxSurge(ctx) {
        await ctx.patch(DS, "d", {
          spec: { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } },
        });
        await ctx.patch(DS, "d", templateChange("3"));
        await waitForStatus(ctx, DS, "d", all(3));
      },
      async "the old one stays if the new one never gets ready"(ctx) {
        const onlyOnOne = {
          spec: { template: { spec: { nodeSelector: { "kubernetes.io/hostname": "n1" } } } },
        };
        await ctx.patch(DS, "d", onlyOnOne);
        await waitForStatus(ctx, DS, "d", all(1));
        // The status is complete as soon as the new pod is ready. The next step must also wait
        // until the old ones are gone.
        await ctx.untilCount("pods", 1);
        // The status describes a node's oldest pod. Of two pods from the same second, the random
        // names would decide which that is.
        const [old] = await ctx.list("pods");
        await ctx.until(
          "the next second",
          async () => Date.now() >= Date.parse(old.metadata.creationTimestamp) + 1_000,
        );
        await ctx.patch(DS, "d", newImage("unready"));
        await ctx.untilCount("pods", 2);
      },
      async OnDelete(ctx) {
        await ctx.remove(DS, "d");
        await ctx.untilCount("pods", 0);
        await ctx.create(
          DS,
          "o",
          spec(
            "o",
            { updateStrategy: { type: "OnDelete" } },
            { nodeSelector: { "kubernetes.io/hostname": "n1" } },
          ),
        );
        await waitForStatus(ctx, DS, "o", all(1));
        await ctx.patch(DS, "o", templateChange("2"));
        await waitForStatus(ctx, DS, "o", { numberReady: 1, updatedNumberScheduled: 0 });
      },
      async "a pod fails"(ctx) {
        const [pod] = await ctx.api.list(`${ctx.path("pods")}?labelSelector=app%3Do`);
        await ctx.patch("pods/status", pod.metadata.name, { status: { phase: "Failed" } });
        await waitForStatus(ctx, DS, "o", all(1));
      },
    },
  },
  {
    name: "daemon set: nodes that come, go and are tainted",
    serial: true,
    steps: {
      async "a node is added"(ctx) {
        await ctx.create(DS, "d", spec("d"));
        await waitForStatus(ctx, DS, "d", all(3));
        await ctx.api.post(
          "api/v1/nodes",
          nodeObject("n4", { labels: { scenario: ctx.namespace } }),
        );
        await waitForStatus(ctx, DS, "d", all(4));
      },
      async NoSchedule(ctx) {
        await ctx.patch("nodes", "n4", {
          spec: { taints: [{ key: "a", value: "b", effect: "NoSchedule" }] },
        });
        // Upstream doesn't resync a DaemonSet unless the taint adds or removes a pod.
        await ctx.patch(DS, "d", { metadata: { labels: { look: "again" } } });
        await waitForStatus(ctx, DS, "d", {
          desiredNumberScheduled: 3,
          currentNumberScheduled: 3,
          numberMisscheduled: 1,
        });
      },
      async NoExecute(ctx) {
        await ctx.patch("nodes", "n4", {
          spec: { taints: [{ key: "a", value: "b", effect: "NoExecute" }] },
        });
        await waitForStatus(ctx, DS, "d", {
          desiredNumberScheduled: 3,
          currentNumberScheduled: 3,
          numberMisscheduled: 0,
        });
      },
      async "unschedulable is tolerated"(ctx) {
        await ctx.patch("nodes", "n4", { spec: { taints: null, unschedulable: true } });
        await waitForStatus(ctx, DS, "d", all(4));
      },
      async "the node is deleted"(ctx) {
        await ctx.remove("nodes", "n4");
        // Upstream resyncs the DaemonSet when the node's pod is garbage collected, which takes more
        // than a minute.
        await ctx.until(
          "its pod is collected",
          async () => (await ctx.list("pods")).length === 3,
          150_000,
        );
        await waitForStatus(ctx, DS, "d", all(3));
      },
    },
  },
];
