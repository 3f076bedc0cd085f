// Scenarios in which a controller's writes are rejected, or another client modifies the objects it manages.
import type { Scenario, Stage } from "../scenario.ts";
import { podOf } from "./pods.ts";
import { replicated, selector, stamped, template, waitForStatus } from "./templates.ts";

const D = "deployments";
const HPA = "horizontalpodautoscalers";
const ONE = { replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
const NO_DEADLINE = 2 ** 31 - 1;

async function forbid(stage: Stage, resource: string): Promise<void> {
  await stage.create("resourcequotas", "q", { spec: { hard: { [`count/${resource}`]: "0" } } });
  await stage.until("the quota is counted", async () => Boolean((await stage.get("resourcequotas", "q")).status?.used));
}

export const INTERFERENCE: Scenario[] = [
  {
    name: "mishap: a quota refuses replica sets",
    steps: {
      async "with a progress deadline"(stage) {
        await forbid(stage, "replicasets.apps");
        await stage.create(D, "timed", replicated("timed", 1));
        await stage.untilCondition(D, "timed", "Progressing", "False");
      },
      async "without one"(stage) {
        await stage.create(D, "endless", replicated("endless", 1, "run", { progressDeadlineSeconds: NO_DEADLINE }));
      },
    },
  },
  {
    name: "mishap: a quota refuses endpoint slices",
    steps: {
      async "a service"(stage) {
        await forbid(stage, "endpointslices.discovery.k8s.io");
        await stage.create("services", "s", { spec: { selector: { app: "s" }, ports: [{ port: 80 }] } });
      },
    },
  },
  {
    name: "mishap: a replica set has a long history of revisions",
    steps: {
      async "two templates"(stage) {
        await stage.create(D, "d", replicated("d", 1));
        await waitForStatus(stage, D, "d", ONE);
        const [{ metadata }] = await stage.list("replicasets");
        const annotations = { "deployment.kubernetes.io/revision-history": Array(500).fill("100").join(",") };
        await stage.patch("replicasets", metadata.name, { metadata: { annotations } });
        await stage.patch(D, "d", stamped("2"));
        await waitForStatus(stage, D, "d", ONE);
      },
      async "back to the first"(stage) {
        await stage.patch(D, "d", { spec: { template: { metadata: { annotations: null } } } });
        await waitForStatus(stage, D, "d", ONE);
      },
    },
  },
  {
    name: "mishap: the revision of a daemon set is deleted",
    steps: {
      async create(stage) {
        const spec = { selector: selector("d"), template: template("d", "run", { nodeSelector: { no: "node" } }) };
        await stage.create("daemonsets", "d", { spec });
        await stage.untilCount("controllerrevisions", 1);
      },
      async deleted(stage) {
        const [{ metadata }] = await stage.list("controllerrevisions");
        await stage.remove("controllerrevisions", metadata.name);
      },
    },
  },
  {
    name: "mishap: a pod without a node is deleted, but has a finalizer",
    steps: {
      async "it fails"(stage) {
        await stage.create("pods", "p", { ...podOf({ schedulerName: "none" }), metadata: { finalizers: ["example.com/hold"] } });
        await stage.remove("pods", "p");
        await stage.untilStatus("pods", "p", { phase: "Failed" });
      },
      async "the finalizer is removed"(stage) {
        await stage.patch("pods", "p", { metadata: { finalizers: null } });
      },
    },
  },
  {
    name: "mishap: the claim of a stateful set gets a second owner",
    steps: {
      async create(stage) {
        const claim = { accessModes: ["ReadWriteOnce"], storageClassName: "", resources: { requests: { storage: "1Gi" } } };
        const body = replicated("s", 1, "run", {
          volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
        });
        body.spec.template.spec.nodeName = "n1";
        await stage.create("statefulsets", "s", body);
        await waitForStatus(stage, "statefulsets", "s", { readyReplicas: 1 });
      },
      // If the policy were there from the start, upstream's first write to the claim could meet a conflict.
      async "the retention policy deletes the claim"(stage) {
        await stage.patch("statefulsets", "s", { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } } });
        await stage.untilEvent("SuccessfulUpdate");
      },
      async "another owner"(stage) {
        const { uid } = (await stage.create("configmaps", "backup", {})).metadata;
        const { ownerReferences } = (await stage.get("persistentvolumeclaims", "data-s-0")).metadata;
        const backup = { apiVersion: "v1", kind: "ConfigMap", name: "backup", uid };
        await stage.patch("persistentvolumeclaims", "data-s-0", { metadata: { ownerReferences: [...ownerReferences, backup] } });
      },
      async "the StatefulSet is resynced"(stage) {
        await stage.patch("statefulsets", "s", { spec: { revisionHistoryLimit: 5 } });
        await waitForStatus(stage, "statefulsets", "s", {});
      },
    },
  },
  {
    name: "mishap: autoscalers without adapters",
    steps: {
      async "none can read its metric"(stage) {
        const metric = { name: "hitRate" };
        const describedObject = { apiVersion: "v1", kind: "Service", name: "web" };
        const metrics = {
          both: { type: "Object", object: { metric, describedObject, target: { type: "Value", value: "1", averageValue: "1" } } },
          wrong: { type: "Object", object: { metric, describedObject, target: { type: "Value", averageValue: "1" } } },
          external: { type: "External", external: { metric, target: { type: "Value", value: "1" } } },
        };
        for (const [name, each] of Object.entries(metrics)) {
          await stage.create(D, name, replicated(name, 1));
          await waitForStatus(stage, D, name, ONE);
          const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name };
          await stage.create(HPA, name, { spec: { scaleTargetRef, maxReplicas: 2, metrics: [each] } });
        }
        for (const name of Object.keys(metrics)) await stage.untilCondition(HPA, name, "ScalingActive", "False");
      },
    },
  },
];
