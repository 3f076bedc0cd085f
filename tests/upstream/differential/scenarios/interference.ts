// Scenarios in which a controller's writes are rejected, or another client modifies the objects it
// manages.
import type { Scenario, ScenarioContext } from "../scenario.ts";
import { buildPod } from "./pods.ts";
import {
  buildReplicatedSpec,
  selector,
  template,
  templateChange,
  waitForStatus,
} from "./templates.ts";

const D = "deployments";
const HPA = "horizontalpodautoscalers";
const ONE = { replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
const NO_DEADLINE = 2 ** 31 - 1;

async function forbid(ctx: ScenarioContext, resource: string): Promise<void> {
  await ctx.create("resourcequotas", "q", { spec: { hard: { [`count/${resource}`]: "0" } } });
  await ctx.until("the quota is counted", async () =>
    Boolean((await ctx.get("resourcequotas", "q")).status?.used),
  );
}

export const INTERFERENCE: Scenario[] = [
  {
    name: "mishap: a quota refuses replica sets",
    steps: {
      async "with a progress deadline"(ctx) {
        await forbid(ctx, "replicasets.apps");
        await ctx.create(D, "timed", buildReplicatedSpec("timed", 1));
        await ctx.untilCondition(D, "timed", "Progressing", "False");
      },
      async "without one"(ctx) {
        await ctx.create(
          D,
          "endless",
          buildReplicatedSpec("endless", 1, "run", { progressDeadlineSeconds: NO_DEADLINE }),
        );
      },
    },
  },
  {
    name: "mishap: a quota refuses endpoint slices",
    steps: {
      async "a service"(ctx) {
        await forbid(ctx, "endpointslices.discovery.k8s.io");
        await ctx.create("services", "s", {
          spec: { selector: { app: "s" }, ports: [{ port: 80 }] },
        });
      },
    },
  },
  {
    name: "mishap: a replica set has a long history of revisions",
    steps: {
      async "two templates"(ctx) {
        await ctx.create(D, "d", buildReplicatedSpec("d", 1));
        await waitForStatus(ctx, D, "d", ONE);
        const [{ metadata }] = await ctx.list("replicasets");
        const annotations = {
          "deployment.kubernetes.io/revision-history": Array(500).fill("100").join(","),
        };
        await ctx.patch("replicasets", metadata.name, { metadata: { annotations } });
        await ctx.patch(D, "d", templateChange("2"));
        await waitForStatus(ctx, D, "d", ONE);
      },
      async "back to the first"(ctx) {
        await ctx.patch(D, "d", { spec: { template: { metadata: { annotations: null } } } });
        await waitForStatus(ctx, D, "d", ONE);
      },
    },
  },
  {
    name: "mishap: the revision of a daemon set is deleted",
    steps: {
      async create(ctx) {
        const spec = {
          selector: selector("d"),
          template: template("d", "run", { nodeSelector: { no: "node" } }),
        };
        await ctx.create("daemonsets", "d", { spec });
        await ctx.untilCount("controllerrevisions", 1);
      },
      async deleted(ctx) {
        const [{ metadata }] = await ctx.list("controllerrevisions");
        await ctx.remove("controllerrevisions", metadata.name);
      },
    },
  },
  {
    name: "mishap: a pod without a node is deleted, but has a finalizer",
    steps: {
      async "it fails"(ctx) {
        await ctx.create("pods", "p", {
          ...buildPod({ schedulerName: "none" }),
          metadata: { finalizers: ["example.com/hold"] },
        });
        await ctx.remove("pods", "p");
        await ctx.untilStatus("pods", "p", { phase: "Failed" });
      },
      async "the finalizer is removed"(ctx) {
        await ctx.patch("pods", "p", { metadata: { finalizers: null } });
      },
    },
  },
  {
    name: "mishap: the claim of a stateful set gets a second owner",
    steps: {
      async create(ctx) {
        const claim = {
          accessModes: ["ReadWriteOnce"],
          storageClassName: "",
          resources: { requests: { storage: "1Gi" } },
        };
        const body = buildReplicatedSpec("s", 1, "run", {
          volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
        });
        body.spec.template.spec.nodeName = "n1";
        await ctx.create("statefulsets", "s", body);
        await waitForStatus(ctx, "statefulsets", "s", { readyReplicas: 1 });
      },
      // If the policy were there from the start, upstream's first write to the claim could meet a
      // conflict.
      async "the retention policy deletes the claim"(ctx) {
        await ctx.patch("statefulsets", "s", {
          spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } },
        });
        await ctx.untilEvent("SuccessfulUpdate");
      },
      async "another owner"(ctx) {
        const { uid } = (await ctx.create("configmaps", "backup", {})).metadata;
        const { ownerReferences } = (await ctx.get("persistentvolumeclaims", "data-s-0")).metadata;
        const backup = { apiVersion: "v1", kind: "ConfigMap", name: "backup", uid };
        await ctx.patch("persistentvolumeclaims", "data-s-0", {
          metadata: { ownerReferences: [...ownerReferences, backup] },
        });
      },
      async "the StatefulSet is resynced"(ctx) {
        await ctx.patch("statefulsets", "s", { spec: { revisionHistoryLimit: 5 } });
        await waitForStatus(ctx, "statefulsets", "s", {});
      },
    },
  },
  {
    name: "mishap: autoscalers without adapters",
    steps: {
      async "none can read its metric"(ctx) {
        const metric = { name: "hitRate" };
        const describedObject = { apiVersion: "v1", kind: "Service", name: "web" };
        const metrics = {
          both: {
            type: "Object",
            object: {
              metric,
              describedObject,
              target: { type: "Value", value: "1", averageValue: "1" },
            },
          },
          wrong: {
            type: "Object",
            object: { metric, describedObject, target: { type: "Value", averageValue: "1" } },
          },
          external: {
            type: "External",
            external: { metric, target: { type: "Value", value: "1" } },
          },
        };

        for (const [name, each] of Object.entries(metrics)) {
          await ctx.create(D, name, buildReplicatedSpec(name, 1));
          await waitForStatus(ctx, D, name, ONE);
          const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name };
          await ctx.create(HPA, name, {
            spec: { scaleTargetRef, maxReplicas: 2, metrics: [each] },
          });
        }
        for (const name of Object.keys(metrics)) {
          await ctx.untilCondition(HPA, name, "ScalingActive", "False");
        }
      },
    },
  },
];
