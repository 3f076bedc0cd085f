// Pending pods, and the cluster events that must requeue them.
import type { Scenario, ScenarioContext } from "../scenario.ts";
import {
  buildPod,
  HOST,
  on,
  requesting,
  waitUntilRunning,
  waitUntilUnschedulable,
} from "./pods.ts";

const RACK = "example.com/rack";

/** Creates a node without a kubelet. */
const spareNode = (ctx: ScenarioContext, name: string) =>
  ctx.create("nodes", name, {
    metadata: { labels: { [HOST]: name, [RACK]: name } },
    spec: { taints: [{ key: "spare", effect: "NoSchedule" }] },
    status: { allocatable: { cpu: "1", memory: "1Gi", pods: "10" } },
  });

const waitForEventMessage = (ctx: ScenarioContext, text: string) =>
  ctx.until(`an event says ${text}`, async () =>
    (await ctx.list("events")).some(({ message }) => message.includes(text)),
  );

/** Creates a pod that waits on this node for a volume that nobody creates. */
async function awaitingVolume(ctx: ScenarioContext, name: string, node: string): Promise<void> {
  const spec = {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "never",
    resources: { requests: { storage: "1Gi" } },
  };
  await ctx.create("persistentvolumeclaims", name, { spec });
  await ctx.until(`claim ${name} waits`, async () =>
    (await ctx.list("events")).some(
      ({ reason, involvedObject }) =>
        reason === "WaitForFirstConsumer" && involvedObject.name === name,
    ),
  );
  const volumes = [{ name: "v", persistentVolumeClaim: { claimName: name } }];
  await ctx.create(
    "pods",
    name,
    buildPod({ ...on(node), volumes, tolerations: [{ operator: "Exists" }] }),
  );
  await ctx.until(`claim ${name} has a node`, async () => {
    const { metadata } = await ctx.get("persistentvolumeclaims", name);
    return metadata.annotations?.["volume.kubernetes.io/selected-node"] === node;
  });
}

export const WAITING: Scenario[] = [
  {
    name: "scheduler: what ends the waiting",
    serial: true,
    comparesNodes: true,
    steps: {
      async "nothing, if the node must have two names"(ctx) {
        const matchFields = ["n1", "n2"].map((name) => ({
          key: "metadata.name",
          operator: "In",
          values: [name],
        }));
        const nodeAffinity = {
          requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields }] },
        };
        await ctx.create("pods", "torn", buildPod({ affinity: { nodeAffinity } }));
        await waitUntilUnschedulable(ctx, "torn");
        await ctx.remove("pods", "torn");
      },
      async "a class of devices for the pod's resource"(ctx) {
        const containers = [
          { name: "c", image: "run", resources: { limits: { "example.com/toy": "1" } } },
        ];
        await ctx.create("pods", "toy", buildPod({ containers }));
        await waitUntilUnschedulable(ctx, "toy");
        await ctx.create("deviceclasses", "toy", {
          spec: { extendedResourceName: "example.com/toy" },
        });
        await waitForEventMessage(ctx, "cannot allocate all claims");
        await ctx.remove("pods", "toy");
        await ctx.remove("deviceclasses", "toy");
      },
      async "its failure, if the pod is deleted and waits for a finalizer"(ctx) {
        const pod = buildPod({ nodeSelector: { [RACK]: "late" } });
        await ctx.create("pods", "leaving", {
          ...pod,
          metadata: { finalizers: ["example.com/keep"] },
        });
        await waitUntilUnschedulable(ctx, "leaving");
        await ctx.remove("pods", "leaving");
        // PodGC marks it as failed: ours immediately, upstream's within 20 seconds.
        await ctx.untilStatus("pods", "leaving", { phase: "Failed" });
        await ctx.patch("pods", "leaving", { metadata: { finalizers: null } });
      },
      async "the deletion of an empty rack's last node"(ctx) {
        await ctx.patch("nodes", "n1", { metadata: { labels: { [RACK]: "n1" } } });
        await spareNode(ctx, "empty");
        const labelSelector = { matchLabels: { app: "s" } };
        const topologySpreadConstraints = [
          { maxSkew: 1, topologyKey: RACK, whenUnsatisfiable: "DoNotSchedule", labelSelector },
        ];
        await ctx.create("pods", "first", buildPod({ topologySpreadConstraints }, { app: "s" }));
        await waitUntilRunning(ctx, "first");
        await ctx.create("pods", "second", buildPod({ topologySpreadConstraints }, { app: "s" }));
        await waitUntilUnschedulable(ctx, "second");
        await ctx.remove("nodes", "empty");
        await waitUntilRunning(ctx, "second");
        await ctx.patch("nodes", "n1", { metadata: { labels: { [RACK]: null } } });
      },
      async "nothing, if the pod that would even out the racks is only nominated"(ctx) {
        const tolerations = [{ operator: "Exists" }];
        for (const name of ["left", "right"]) await spareNode(ctx, name);

        const containers = [{ name: "c", image: "linger", resources: { requests: { cpu: "1" } } }];
        await ctx.create("priorityclasses", "boss", { value: 9 });
        await ctx.create("pods", "victim", buildPod({ nodeName: "left", tolerations, containers }));
        await ctx.create("pods", "one", buildPod({ nodeName: "right", tolerations }, { app: "b" }));
        for (const name of ["victim", "one"]) await waitUntilRunning(ctx, name);

        await ctx.create(
          "pods",
          "boss",
          buildPod(requesting("1", { ...on("left"), tolerations, priorityClassName: "boss" }), {
            app: "b",
          }),
        );
        await ctx.untilStatus("pods", "boss", { nominatedNodeName: "left" });

        const spread = {
          maxSkew: 1,
          topologyKey: RACK,
          whenUnsatisfiable: "DoNotSchedule",
          labelSelector: { matchLabels: { app: "b" } },
        };
        await ctx.create(
          "pods",
          "two",
          buildPod(requesting("1", { tolerations, topologySpreadConstraints: [spread] }), {
            app: "b",
          }),
        );
        await waitUntilUnschedulable(ctx, "two");
      },
      async "these pods are deleted"(ctx) {
        for (const name of ["two", "boss", "one", "victim"]) {
          await ctx.remove("pods", name, { gracePeriodSeconds: 0 });
        }
        for (const name of ["left", "right"]) await ctx.remove("nodes", name);
        await ctx.remove("priorityclasses", "boss");
      },
      async "the deletion of a pod that waits for its volume"(ctx) {
        await ctx.create("storageclasses", "never", {
          provisioner: "example.com/never",
          volumeBindingMode: "WaitForFirstConsumer",
        });
        await awaitingVolume(ctx, "impatient", "n1");
        await ctx.remove("pods", "impatient");
        await waitForEventMessage(ctx, "pod does not exist any more");
      },
      async "the deletion of the node on which a pod waits for its volume"(ctx) {
        await spareNode(ctx, "doomed");
        await awaitingVolume(ctx, "homeless", "doomed");
        await ctx.remove("nodes", "doomed");
        await waitForEventMessage(ctx, "failed to get node");
        await waitForEventMessage(ctx, "didn't match Pod's node affinity");
        await ctx.remove("pods", "homeless");
        await ctx.remove("storageclasses", "never");
      },
    },
  },
];
