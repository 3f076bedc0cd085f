import type { Scenario } from "../scenario.ts";
import { buildReplicatedSpec, newImage, templateChange, waitForStatus } from "./templates.ts";

const S = "statefulsets";
const ready = (replicas: number) => ({ replicas, readyReplicas: replicas });
const set = (name: string, replicas: number, image = "run", more: object = {}) =>
  buildReplicatedSpec(name, replicas, image, { serviceName: name, ...more });
const claims = [
  {
    metadata: { name: "data" },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: "none",
      resources: { requests: { storage: "1Gi" } },
    },
  },
];

export const STATEFUL_SETS: Scenario[] = [
  {
    name: "stateful set: in order, partition, a broken update",
    steps: {
      async create(ctx) {
        await ctx.create(S, "s", set("s", 3));
        await waitForStatus(ctx, S, "s", ready(3));
      },
      async "an update of the last pod alone"(ctx) {
        await ctx.patch(S, "s", {
          spec: {
            updateStrategy: { rollingUpdate: { partition: 2 } },
            ...(templateChange("2") as { spec: object }).spec,
          },
        });
        await waitForStatus(ctx, S, "s", { ...ready(3), updatedReplicas: 1 });
      },
      async "of all"(ctx) {
        await ctx.patch(S, "s", { spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } });
        await waitForStatus(ctx, S, "s", { ...ready(3), updatedReplicas: 3, currentReplicas: 3 });
      },
      async "an update that never gets ready"(ctx) {
        await ctx.patch(S, "s", newImage("unready"));
        await waitForStatus(ctx, S, "s", { replicas: 3, readyReplicas: 2, updatedReplicas: 1 });
      },
      async "rolled back: the broken pod stays until it is deleted"(ctx) {
        await ctx.patch(S, "s", newImage("run"));
        await waitForStatus(ctx, S, "s", { replicas: 3, readyReplicas: 2 });
      },
      async "deleted by hand"(ctx) {
        await ctx.remove("pods", "s-2");
        await waitForStatus(ctx, S, "s", { ...ready(3), updatedReplicas: 3 });
      },
      async "scaled down"(ctx) {
        await ctx.patch(S, "s", { spec: { replicas: 1 } });
        await waitForStatus(ctx, S, "s", ready(1));
      },
    },
  },
  {
    name: "stateful set: in parallel, OnDelete, claims",
    steps: {
      async "in parallel"(ctx) {
        await ctx.create(
          S,
          "p",
          set("p", 3, "run", {
            podManagementPolicy: "Parallel",
            updateStrategy: { type: "OnDelete" },
          }),
        );
        await waitForStatus(ctx, S, "p", ready(3));
      },
      async "another template waits"(ctx) {
        await ctx.patch(S, "p", templateChange("2"));
        await waitForStatus(ctx, S, "p", { ...ready(3), updatedReplicas: 0 });
      },
      async "for the deletion of a pod"(ctx) {
        await ctx.remove("pods", "p-1");
        await waitForStatus(ctx, S, "p", { ...ready(3), updatedReplicas: 1 });
      },
      async "claims without a provisioner"(ctx) {
        await ctx.create(S, "v", set("v", 2, "run", { volumeClaimTemplates: claims }));
        await ctx.untilCount("persistentvolumeclaims", 1);
        await ctx.untilEvent("FailedScheduling");
      },
      async "claims outlive their set"(ctx) {
        await ctx.remove(S, "v");
        await ctx.waitForDeletion("pods", "v-0");
      },
    },
  },
  {
    name: "stateful set: first number, claims that go with their pods",
    steps: {
      async "from 3 on"(ctx) {
        await ctx.create(
          S,
          "n",
          set("n", 2, "run", { ordinals: { start: 3 }, minReadySeconds: 1 }),
        );
        await waitForStatus(ctx, S, "n", { ...ready(2), availableReplicas: 2 });
      },
      async "from 2 on"(ctx) {
        await ctx.patch(S, "n", { spec: { ordinals: { start: 2 } } });
        await ctx.waitForDeletion("pods", "n-4");
        await waitForStatus(ctx, S, "n", { ...ready(2), availableReplicas: 2 });
      },
      async "claims are deleted when the set shrinks"(ctx) {
        for (const ordinal of [0, 1]) {
          await ctx.create("persistentvolumes", `${ctx.namespace}-${ordinal}`, {
            metadata: { labels: { scenario: ctx.namespace } },
            spec: {
              capacity: { storage: "1Gi" },
              accessModes: ["ReadWriteOnce"],
              storageClassName: "none",
              hostPath: { path: "/tmp/x" },
              claimRef: { namespace: ctx.namespace, name: `data-c-${ordinal}` },
            },
          });
        }

        const persistentVolumeClaimRetentionPolicy = {
          whenScaled: "Delete",
          whenDeleted: "Retain",
        };
        await ctx.create(
          S,
          "c",
          set("c", 2, "run", {
            volumeClaimTemplates: claims,
            persistentVolumeClaimRetentionPolicy,
          }),
        );
        await waitForStatus(ctx, S, "c", ready(2));

        await ctx.patch(S, "c", { spec: { replicas: 1 } });
        await ctx.waitForDeletion("persistentvolumeclaims", "data-c-1");
      },
      async "or when it is deleted"(ctx) {
        await ctx.patch(S, "c", {
          spec: {
            persistentVolumeClaimRetentionPolicy: { whenScaled: "Retain", whenDeleted: "Delete" },
          },
        });
        await ctx.until(
          "the claim belongs to the set",
          async () =>
            (await ctx.get("persistentvolumeclaims", "data-c-0")).metadata.ownerReferences?.[0]
              .kind === "StatefulSet",
        );
        await ctx.remove(S, "c");
        await ctx.waitForDeletion("persistentvolumeclaims", "data-c-0");
      },
    },
  },
];
