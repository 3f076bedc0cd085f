import type { Scenario } from "../scenario.ts";
import { newImage, replicated, stamped, waitForStatus } from "./templates.ts";

const S = "statefulsets";
const ready = (replicas: number) => ({ replicas, readyReplicas: replicas });
const set = (name: string, replicas: number, image = "run", more: object = {}) =>
  replicated(name, replicas, image, { serviceName: name, ...more });
const claims = [
  {
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], storageClassName: "none", resources: { requests: { storage: "1Gi" } } },
  },
];

export const STATEFUL_SETS: Scenario[] = [
  {
    name: "stateful set: in order, partition, a broken update",
    steps: {
      async create(stage) {
        await stage.create(S, "s", set("s", 3));
        await waitForStatus(stage, S, "s", ready(3));
      },
      async "an update of the last pod alone"(stage) {
        await stage.patch(S, "s", {
          spec: { updateStrategy: { rollingUpdate: { partition: 2 } }, ...(stamped("2") as { spec: object }).spec },
        });
        await waitForStatus(stage, S, "s", { ...ready(3), updatedReplicas: 1 });
      },
      async "of all"(stage) {
        await stage.patch(S, "s", { spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } });
        await waitForStatus(stage, S, "s", { ...ready(3), updatedReplicas: 3, currentReplicas: 3 });
      },
      async "an update that never gets ready"(stage) {
        await stage.patch(S, "s", newImage("unready"));
        await waitForStatus(stage, S, "s", { replicas: 3, readyReplicas: 2, updatedReplicas: 1 });
      },
      async "rolled back: the broken pod stays until it is deleted"(stage) {
        await stage.patch(S, "s", newImage("run"));
        await waitForStatus(stage, S, "s", { replicas: 3, readyReplicas: 2 });
      },
      async "deleted by hand"(stage) {
        await stage.remove("pods", "s-2");
        await waitForStatus(stage, S, "s", { ...ready(3), updatedReplicas: 3 });
      },
      async "scaled down"(stage) {
        await stage.patch(S, "s", { spec: { replicas: 1 } });
        await waitForStatus(stage, S, "s", ready(1));
      },
    },
  },
  {
    name: "stateful set: in parallel, OnDelete, claims",
    steps: {
      async "in parallel"(stage) {
        await stage.create(S, "p", set("p", 3, "run", { podManagementPolicy: "Parallel", updateStrategy: { type: "OnDelete" } }));
        await waitForStatus(stage, S, "p", ready(3));
      },
      async "another template waits"(stage) {
        await stage.patch(S, "p", stamped("2"));
        await waitForStatus(stage, S, "p", { ...ready(3), updatedReplicas: 0 });
      },
      async "for the deletion of a pod"(stage) {
        await stage.remove("pods", "p-1");
        await waitForStatus(stage, S, "p", { ...ready(3), updatedReplicas: 1 });
      },
      async "claims without a provisioner"(stage) {
        await stage.create(S, "v", set("v", 2, "run", { volumeClaimTemplates: claims }));
        await stage.untilCount("persistentvolumeclaims", 1);
        await stage.untilEvent("FailedScheduling");
      },
      async "claims outlive their set"(stage) {
        await stage.remove(S, "v");
        await stage.untilGone("pods", "v-0");
      },
    },
  },
  {
    name: "stateful set: first number, claims that go with their pods",
    steps: {
      async "from 3 on"(stage) {
        await stage.create(S, "n", set("n", 2, "run", { ordinals: { start: 3 }, minReadySeconds: 1 }));
        await waitForStatus(stage, S, "n", { ...ready(2), availableReplicas: 2 });
      },
      async "from 2 on"(stage) {
        await stage.patch(S, "n", { spec: { ordinals: { start: 2 } } });
        await stage.untilGone("pods", "n-4");
        await waitForStatus(stage, S, "n", { ...ready(2), availableReplicas: 2 });
      },
      async "claims are deleted when the set shrinks"(stage) {
        for (const ordinal of [0, 1]) {
          await stage.create("persistentvolumes", `${stage.namespace}-${ordinal}`, {
            metadata: { labels: { scenario: stage.namespace } },
            spec: {
              capacity: { storage: "1Gi" },
              accessModes: ["ReadWriteOnce"],
              storageClassName: "none",
              hostPath: { path: "/tmp/x" },
              claimRef: { namespace: stage.namespace, name: `data-c-${ordinal}` },
            },
          });
        }
        const persistentVolumeClaimRetentionPolicy = { whenScaled: "Delete", whenDeleted: "Retain" };
        await stage.create(S, "c", set("c", 2, "run", { volumeClaimTemplates: claims, persistentVolumeClaimRetentionPolicy }));
        await waitForStatus(stage, S, "c", ready(2));
        await stage.patch(S, "c", { spec: { replicas: 1 } });
        await stage.untilGone("persistentvolumeclaims", "data-c-1");
      },
      async "or when it is deleted"(stage) {
        await stage.patch(S, "c", { spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: "Retain", whenDeleted: "Delete" } } });
        await stage.until(
          "the claim belongs to the set",
          async () => (await stage.get("persistentvolumeclaims", "data-c-0")).metadata.ownerReferences?.[0].kind === "StatefulSet",
        );
        await stage.remove(S, "c");
        await stage.untilGone("persistentvolumeclaims", "data-c-0");
      },
    },
  },
];
