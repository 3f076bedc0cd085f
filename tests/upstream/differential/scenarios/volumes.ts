import type { Scenario, Stage } from "../scenario.ts";

const PV = "persistentvolumes";
const PVC = "persistentvolumeclaims";

/** Creates a PersistentVolume. Volumes are cluster-scoped, so the name, label and class contain the scenario. */
function volume(stage: Stage, name: string, storage: string, more: { labels?: object; spec?: object } = {}): Promise<unknown> {
  const labels = { scenario: stage.namespace, ...more.labels };
  const spec = {
    capacity: { storage },
    accessModes: ["ReadWriteOnce"],
    storageClassName: stage.namespace,
    hostPath: { path: "/tmp/x" },
    ...more.spec,
  };
  return stage.create(PV, `${stage.namespace}-${name}`, { metadata: { labels }, spec });
}

const claim = (stage: Stage, name: string, storage: string, more: object = {}) =>
  stage.create(PVC, name, {
    spec: { accessModes: ["ReadWriteOnce"], storageClassName: stage.namespace, resources: { requests: { storage } }, ...more },
  });
const bound = (stage: Stage, name: string) => stage.untilStatus(PVC, name, { phase: "Bound" });
const phase = (stage: Stage, name: string, value: string) => stage.untilStatus(PV, `${stage.namespace}-${name}`, { phase: value });

export const VOLUMES: Scenario[] = [
  {
    name: "volumes: which claim gets which",
    steps: {
      async "the smallest that is large enough"(stage) {
        await volume(stage, "large", "10Gi");
        await volume(stage, "small", "1Gi");
        await volume(stage, "middle", "5Gi");
        await phase(stage, "middle", "Available");
        await claim(stage, "a", "2Gi");
        await bound(stage, "a");
      },
      async "by selector"(stage) {
        await volume(stage, "fast", "20Gi", { labels: { kind: "fast" } });
        await phase(stage, "fast", "Available");
        await claim(stage, "b", "1Gi", { selector: { matchLabels: { kind: "fast" } } });
        await bound(stage, "b");
      },
      async "by access mode"(stage) {
        await volume(stage, "many", "1Gi", { spec: { accessModes: ["ReadWriteMany", "ReadWriteOnce"] } });
        await phase(stage, "many", "Available");
        await claim(stage, "c", "1Gi", { accessModes: ["ReadWriteMany"] });
        await bound(stage, "c");
      },
      async "the one that names the claim, the one that the claim names"(stage) {
        await volume(stage, "kept", "30Gi", { spec: { claimRef: { namespace: stage.namespace, name: "d" } } });
        await claim(stage, "d", "1Gi");
        await bound(stage, "d");
        await claim(stage, "e", "1Gi", { volumeName: `${stage.namespace}-large` });
        await bound(stage, "e");
      },
      async "none: too large, no such class"(stage) {
        await claim(stage, "huge", "100Gi");
        await claim(stage, "classless", "1Gi", { storageClassName: "no-such-class" });
        await stage.until(
          "both wait",
          async () => (await stage.list("events")).filter(({ reason }) => reason === "ProvisioningFailed").length >= 2,
        );
      },
      async "a large enough volume is created"(stage) {
        await volume(stage, "huge", "100Gi");
        await bound(stage, "huge");
      },
    },
  },
  {
    name: "volumes: that live as long as their pod",
    steps: {
      async "a claim for the pod"(stage) {
        await volume(stage, "one", "1Gi");
        await phase(stage, "one", "Available");
        const spec = { accessModes: ["ReadWriteOnce"], storageClassName: stage.namespace, resources: { requests: { storage: "1Gi" } } };
        const volumes = [{ name: "v", ephemeral: { volumeClaimTemplate: { metadata: { labels: { of: "pod" } }, spec } } }];
        // The gate makes the scheduler wait, so that its first attempt already finds the claim.
        const schedulingGates = [{ name: "example.com/claim" }];
        await stage.create("pods", "p", { spec: { schedulingGates, containers: [{ name: "c", image: "run" }], volumes } });
        await bound(stage, "p-v");
        await stage.patch("pods", "p", { spec: { schedulingGates: null } });
        await stage.untilStatus("pods", "p", { phase: "Running" });
        await claim(stage, "taken-v", "1Gi");
        await stage.create("pods", "taken", { spec: { containers: [{ name: "c", image: "run" }], volumes } });
        await stage.untilEvent("FailedScheduling");
      },
      async "both are deleted"(stage) {
        await stage.remove("pods", "p");
        await stage.untilGone(PVC, "p-v");
        await stage.remove(PV, `${stage.namespace}-one`);
      },
    },
  },
  {
    name: "volumes: after their claim",
    steps: {
      async "kept, and not deletable without a plugin"(stage) {
        for (const [name, policy] of Object.entries({ retain: "Retain", delete: "Delete" })) {
          await volume(stage, name, "1Gi", {
            spec: { persistentVolumeReclaimPolicy: policy, hostPath: undefined, nfs: { server: "s", path: "/" } },
          });
          await claim(stage, name, "1Gi", { volumeName: `${stage.namespace}-${name}` });
          await bound(stage, name);
        }
        await stage.remove(PVC, "retain");
        await stage.remove(PVC, "delete");
        await phase(stage, "retain", "Released");
        await phase(stage, "delete", "Failed");
      },
      async "a volume is deleted before its claim"(stage) {
        await volume(stage, "lost", "1Gi");
        await claim(stage, "lost", "1Gi", { volumeName: `${stage.namespace}-lost` });
        await bound(stage, "lost");
        await stage.patch(PV, `${stage.namespace}-lost`, { metadata: { finalizers: null } });
        await stage.remove(PV, `${stage.namespace}-lost`);
        await stage.patch(PV, `${stage.namespace}-lost`, { metadata: { finalizers: null } }).catch(() => undefined);
        await stage.untilStatus(PVC, "lost", { phase: "Lost" });
      },
      async "claims wait for a pod"(stage) {
        const body = { provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" };
        await stage.create("storageclasses", stage.namespace, body);
        await volume(stage, "later", "1Gi");
        await phase(stage, "later", "Available");
        await claim(stage, "later", "1Gi");
        await stage.untilEvent("WaitForFirstConsumer");
      },
      async "a consumer is created"(stage) {
        const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "later" } }];
        await stage.create("pods", "user", { spec: { containers: [{ name: "c", image: "run" }], volumes } });
        await bound(stage, "later");
        await stage.untilStatus("pods", "user", { phase: "Running" });
      },
      async "a claim in use stays"(stage) {
        await stage.remove(PVC, "later");
        await stage.remove("storageclasses", stage.namespace);
      },
      async "until its pod is gone"(stage) {
        await stage.remove("pods", "user");
        await stage.untilGone(PVC, "later");
        await phase(stage, "later", "Released");
      },
    },
  },
];
