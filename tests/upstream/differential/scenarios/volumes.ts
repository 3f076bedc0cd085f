import type { Scenario, ScenarioContext } from "../scenario.ts";

const PV = "persistentvolumes";
const PVC = "persistentvolumeclaims";

/**
 * Creates a PersistentVolume. Volumes are cluster-scoped, so the name, label and class contain the
 * scenario.
 */
function volume(
  ctx: ScenarioContext,
  name: string,
  storage: string,
  more: { labels?: object; spec?: object } = {},
): Promise<unknown> {
  const labels = { scenario: ctx.namespace, ...more.labels };
  const spec = {
    capacity: { storage },
    accessModes: ["ReadWriteOnce"],
    storageClassName: ctx.namespace,
    hostPath: { path: "/tmp/x" },
    ...more.spec,
  };
  return ctx.create(PV, `${ctx.namespace}-${name}`, { metadata: { labels }, spec });
}

const claim = (ctx: ScenarioContext, name: string, storage: string, more: object = {}) =>
  ctx.create(PVC, name, {
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: ctx.namespace,
      resources: { requests: { storage } },
      ...more,
    },
  });
const bound = (ctx: ScenarioContext, name: string) =>
  ctx.untilStatus(PVC, name, { phase: "Bound" });
const phase = (ctx: ScenarioContext, name: string, value: string) =>
  ctx.untilStatus(PV, `${ctx.namespace}-${name}`, { phase: value });

export const VOLUMES: Scenario[] = [
  {
    name: "volumes: which claim gets which",
    steps: {
      async "the smallest that is large enough"(ctx) {
        await volume(ctx, "large", "10Gi");
        await volume(ctx, "small", "1Gi");
        await volume(ctx, "middle", "5Gi");
        await phase(ctx, "middle", "Available");
        await claim(ctx, "a", "2Gi");
        await bound(ctx, "a");
      },
      async "by selector"(ctx) {
        await volume(ctx, "fast", "20Gi", { labels: { kind: "fast" } });
        await phase(ctx, "fast", "Available");
        await claim(ctx, "b", "1Gi", { selector: { matchLabels: { kind: "fast" } } });
        await bound(ctx, "b");
      },
      async "by access mode"(ctx) {
        await volume(ctx, "many", "1Gi", {
          spec: { accessModes: ["ReadWriteMany", "ReadWriteOnce"] },
        });
        await phase(ctx, "many", "Available");
        await claim(ctx, "c", "1Gi", { accessModes: ["ReadWriteMany"] });
        await bound(ctx, "c");
      },
      async "the one that names the claim, the one that the claim names"(ctx) {
        await volume(ctx, "kept", "30Gi", {
          spec: { claimRef: { namespace: ctx.namespace, name: "d" } },
        });
        await claim(ctx, "d", "1Gi");
        await bound(ctx, "d");
        await claim(ctx, "e", "1Gi", { volumeName: `${ctx.namespace}-large` });
        await bound(ctx, "e");
      },
      async "none: too large, no such class"(ctx) {
        await claim(ctx, "huge", "100Gi");
        await claim(ctx, "classless", "1Gi", { storageClassName: "no-such-class" });
        await ctx.until(
          "both wait",
          async () =>
            (await ctx.list("events")).filter(({ reason }) => reason === "ProvisioningFailed")
              .length >= 2,
        );
      },
      async "a large enough volume is created"(ctx) {
        await volume(ctx, "huge", "100Gi");
        await bound(ctx, "huge");
      },
    },
  },
  {
    name: "volumes: that live as long as their pod",
    steps: {
      async "a claim for the pod"(ctx) {
        await volume(ctx, "one", "1Gi");
        await phase(ctx, "one", "Available");

        const spec = {
          accessModes: ["ReadWriteOnce"],
          storageClassName: ctx.namespace,
          resources: { requests: { storage: "1Gi" } },
        };
        const volumes = [
          {
            name: "v",
            ephemeral: { volumeClaimTemplate: { metadata: { labels: { of: "pod" } }, spec } },
          },
        ];

        // The gate makes the scheduler wait, so that its first attempt already finds the claim.
        const schedulingGates = [{ name: "example.com/claim" }];
        await ctx.create("pods", "p", {
          spec: { schedulingGates, containers: [{ name: "c", image: "run" }], volumes },
        });
        await bound(ctx, "p-v");
        await ctx.patch("pods", "p", { spec: { schedulingGates: null } });
        await ctx.untilStatus("pods", "p", { phase: "Running" });

        await claim(ctx, "taken-v", "1Gi");
        await ctx.create("pods", "taken", {
          spec: { containers: [{ name: "c", image: "run" }], volumes },
        });
        await ctx.untilEvent("FailedScheduling");
      },
      async "both are deleted"(ctx) {
        await ctx.remove("pods", "p");
        await ctx.waitForDeletion(PVC, "p-v");
        await ctx.remove(PV, `${ctx.namespace}-one`);
      },
    },
  },
  {
    name: "volumes: after their claim",
    steps: {
      async "kept, and not deletable without a plugin"(ctx) {
        for (const [name, policy] of Object.entries({ retain: "Retain", delete: "Delete" })) {
          await volume(ctx, name, "1Gi", {
            spec: {
              persistentVolumeReclaimPolicy: policy,
              hostPath: undefined,
              nfs: { server: "s", path: "/" },
            },
          });
          await claim(ctx, name, "1Gi", { volumeName: `${ctx.namespace}-${name}` });
          await bound(ctx, name);
        }
        await ctx.remove(PVC, "retain");
        await ctx.remove(PVC, "delete");
        await phase(ctx, "retain", "Released");
        await phase(ctx, "delete", "Failed");
      },
      async "a volume is deleted before its claim"(ctx) {
        await volume(ctx, "lost", "1Gi");
        await claim(ctx, "lost", "1Gi", { volumeName: `${ctx.namespace}-lost` });
        await bound(ctx, "lost");
        await ctx.patch(PV, `${ctx.namespace}-lost`, { metadata: { finalizers: null } });
        await ctx.remove(PV, `${ctx.namespace}-lost`);
        await ctx
          .patch(PV, `${ctx.namespace}-lost`, { metadata: { finalizers: null } })
          .catch(() => undefined);
        await ctx.untilStatus(PVC, "lost", { phase: "Lost" });
      },
      async "claims wait for a pod"(ctx) {
        const body = {
          provisioner: "kubernetes.io/no-provisioner",
          volumeBindingMode: "WaitForFirstConsumer",
        };
        await ctx.create("storageclasses", ctx.namespace, body);
        await volume(ctx, "later", "1Gi");
        await phase(ctx, "later", "Available");
        await claim(ctx, "later", "1Gi");
        await ctx.untilEvent("WaitForFirstConsumer");
      },
      async "a consumer is created"(ctx) {
        const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "later" } }];
        await ctx.create("pods", "user", {
          spec: { containers: [{ name: "c", image: "run" }], volumes },
        });
        await bound(ctx, "later");
        await ctx.untilStatus("pods", "user", { phase: "Running" });
      },
      async "a claim in use stays"(ctx) {
        await ctx.remove(PVC, "later");
        await ctx.remove("storageclasses", ctx.namespace);
      },
      async "until its pod is gone"(ctx) {
        await ctx.remove("pods", "user");
        await ctx.waitForDeletion(PVC, "later");
        await phase(ctx, "later", "Released");
      },
    },
  },
];
